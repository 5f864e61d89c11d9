using System.Text;
using Keelson.ApiServer.Handlers;
using Keelson.ApiServer.Requests;
using Keelson.Fuzz.Driver;
using Keelson.Objects;

namespace Keelson.Fuzz.Targets;

/// <summary>Patches in all three formats, each applied as every format, to an object with keyed lists.</summary>
internal sealed class PatchTarget : FuzzTarget
{
    private static readonly string[] Samples =
    [
        """
        [{"op":"add","path":"/metadata/labels","value":{"a":"b"}},{"op":"test","path":"/spec/replicas","value":3}]
        """,
        """
        [{"op":"move","from":"/spec/template/spec/volumes/0","path":"/spec/template/spec/volumes/-"},
          {"op":"copy","from":"/metadata/name","path":"/metadata/labels"},{"op":"remove","path":"/metadata/labels"},
          {"op":"replace","path":"/spec/template/spec/containers/-1/image","value":"web:2"}]
        """,
        """
        {"spec":{"replicas":null,"template":{"spec":{"nodeName":"n1","containers":[{"name":"web","image":"w"}]}}}}
        """,
        """
        {"metadata":{"annotations":{"a":"b"}},"spec":{"strategy":{"$retainKeys":["type"],"type":"Recreate"},
          "template":{"spec":{"containers":[{"name":"web","$patch":"delete"},{"name":"log","image":"log:1"}],
            "$setElementOrder/containers":[{"name":"log"}],"tolerations":[{"$patch":"replace"},{"key":"x"}]}}}}
        """,
        """
        {"metadata":{"finalizers":["a/b"],"$deleteFromPrimitiveList/finalizers":["c/d"],
          "$setElementOrder/finalizers":["a/b"]}}
        """,
    ];

    public override string Name => "patch";

    public override int SmokeInputs => 1500;

    /// <summary>Includes three copies of the object; patches can copy parts of it (see JsonPatchRun's limit).</summary>
    public override long AllocatedBytesMax(FuzzInput input) => 32L << 20;

    public override Func<bool> Prepare(FuzzInput input)
    {
        byte[] patch = input.Parts[0];
        KubernetesObject value = KindSample.Read(KindSample.Deployment);
        return () =>
        {
            bool isAccepted = false;
            foreach (string format in PatchFormat.All)
            {
                ApiResult<KubernetesObject> patched =
                    new ObjectPatch(format, patch) { Validation = "Warn" }.Apply(value);
                FuzzViolationException.Require(
                    patched.IsOK || patched.Error is { Code: < 500 } or { Code: 500, Reason: "" },
                    $"{format}: {patched.Error?.Message}");
                isAccepted |= patched.IsOK;
            }

            return isAccepted;
        };
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [.. Samples.Select(text => new FuzzInput(Encoding.UTF8.GetBytes(text)))];
}
