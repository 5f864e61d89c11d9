using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Generators;

/// <summary>Tries edits of an example in dry runs: as creations, and as updates of the stored example.</summary>
internal sealed class SweptSteps(ComparedKind kind, JsonObject example, IReadOnlyList<FieldEdit> edits) : IStepSource
{
    /// <summary>The subresources that take a whole object, and the fields that they are for.</summary>
    private static readonly Dictionary<string, string> Parts = new()
    {
        ["approval"] = "/status/conditions",
        ["ephemeralcontainers"] = "/spec/ephemeralContainers",
        ["finalize"] = "/spec",
        ["resize"] = "/spec/containers/0/res",
        ["status"] = "/status",
    };

    private int _code;

    public string Resource => kind.Plural;

    public IEnumerable<Step> Make()
    {
        foreach (FieldEdit edit in edits.Where(edit => !IsOfStatus(edit) || !kind.Subresources.Contains("status")))
        {
            yield return new Step("POST", kind.Collection, edit.ApplyTo(example)).With("dryRun", "All");
        }

        if (kind.IsOnlyCreated || (kind.IsConfiguration && example != kind.Sample))
        {
            yield break;
        }

        yield return new Step(
            "POST", kind.Collection, new FieldEdit("/metadata", "name", kind.ObjectName).ApplyTo(example));
        foreach (Step step in _code == 201 ? Update() : [])
        {
            yield return step;
        }
    }

    public void Observe(Step step, JsonNode response) => _code = (int)response["code"]!;

    private static bool IsOfStatus(FieldEdit edit) => edit.Parent.StartsWith("/status", StringComparison.Ordinal);

    private IEnumerable<Step> Update()
    {
        if (example["status"] is { } status && kind.Subresources.Contains("status") && !kind.IsConfiguration)
        {
            var body = new JsonObject { ["status"] = status.DeepClone() };
            yield return new Step("PATCH", $"{kind.ObjectPath}/status", body) { ContentType = Step.MergePatch };
        }

        foreach (FieldEdit edit in edits)
        {
            foreach (string path in PathsOf(edit))
            {
                yield return new Step("PATCH", path, edit.ToJsonPatch()) { ContentType = Step.JsonPatch }
                    .With("dryRun", "All");
            }
        }
    }

    private IEnumerable<string> PathsOf(FieldEdit edit) => kind.Subresources
        .Where(name => Parts.TryGetValue(name, out string? part)
            && (edit.Parent == "/metadata" || edit.Pointer.StartsWith(part, StringComparison.Ordinal)))
        .Select(name => $"{kind.ObjectPath}/{name}")
        .Concat(IsOfStatus(edit) ? [] : [kind.ObjectPath]);
}
