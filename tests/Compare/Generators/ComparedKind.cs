using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Generators;

/// <summary>A built-in or custom kind, with what it takes to make requests for it.</summary>
/// <param name="Sample">A small object that both servers accept, and that has no effect on them.</param>
internal sealed record ComparedKind(string Plural, bool IsNamespaced, ValueShape Shape, JsonObject Sample)
{
    /// <summary>Objects to start from; most are valid.</summary>
    public List<JsonObject> Examples { get; } = [Sample];

    public List<JsonObject> ValidExamples { get; } = [Sample];

    public IReadOnlyList<string> Subresources { get; init; } = [];

    public IReadOnlyList<string> SelectableFields { get; init; } = [];

    /// <summary>Null for a built-in kind.</summary>
    public JsonObject? Definition { get; init; }

    /// <summary>
    /// Its objects configure the server, which might then call random addresses or refuse later requests. Only the
    /// sample is stored, and all other writes are dry runs.
    /// </summary>
    public bool IsConfiguration { get; init; }

    public bool IsOnlyCreated { get; init; }

    public string ObjectName => Sample.TextAt("metadata.name");

    public string ObjectPath => $"{Collection}/{ObjectName}";

    public string Collection =>
        (Sample.TextAt("apiVersion") is var version and not "v1" ? $"/apis/{version}" : "/api/v1")
        + (IsNamespaced ? $"/namespaces/{Step.Namespace}/{Plural}" : $"/{Plural}");
}
