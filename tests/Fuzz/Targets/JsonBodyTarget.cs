using System.Text;
using Keelson.Fuzz.Driver;
using Keelson.Objects;
using Keelson.Objects.Json;

namespace Keelson.Fuzz.Targets;

/// <summary>Objects in JSON, including validation.</summary>
internal sealed class JsonBodyTarget : FuzzTarget
{
    public override string Name => "jsonbody";

    public override int SmokeInputs => 5000;

    /// <summary>Objects have many fields that were not sent, and each violated rule allocates a message.</summary>
    public override long AllocatedBytesMax(FuzzInput input) => 16 * base.AllocatedBytesMax(input);

    public override Func<bool> Prepare(FuzzInput input)
    {
        byte[] body = input.Parts[0];
        return () =>
        {
            try
            {
                List<FieldProblem> problems = [];
                KindDescription kind = KindSample.KindOf(TypeMeta.Read(body));
                var value = (KubernetesObject)ObjectJson.Read(kind, body, problems);
                FuzzViolationException.Require(
                    FieldProblems.Describe(body, problems).Count == problems.Count, "a problem was not told");
                return ObjectCheck.Run(value);
            }
            catch (ObjectFormatException)
            {
                return false;
            }
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. KindSample.All.Select(json => new FuzzInput(Encoding.UTF8.GetBytes(json)))];
}
