using System.Text.Json.Nodes;

namespace Keelson.Compare.Cases;

/// <summary>One request of a case. Values that a server chooses appear as their aliases.</summary>
/// <param name="Method">An HTTP method, or <see cref="Watch"/>.</param>
/// <param name="Path">With its query.</param>
/// <param name="Body">As JSON, whatever the content type. It is never modified.</param>
internal sealed record Step(string Method, string Path, JsonNode? Body = null)
{
    /// <summary>
    /// Deletes the case's objects, creates the body as an end mark, and reads all events from the case's start to it.
    /// </summary>
    public const string Watch = "WATCH";

    public const string Namespace = "n";
    public const string Definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    public const string Json = "application/json";
    public const string Yaml = "application/yaml";
    public const string Protobuf = "application/vnd.kubernetes.protobuf";
    public const string Apply = "application/apply-patch+yaml";
    public const string MergePatch = "application/merge-patch+json";
    public const string JsonPatch = "application/json-patch+json";

    public string ContentType { get; init; } = Json;

    public string Accept { get; init; } = Json;

    public string Resource => Path.Split('?')[0];

    public bool IsCustom => Path.StartsWith("/apis/example.org/", StringComparison.Ordinal);

    public bool IsDryRun => Path.Contains("dryRun=All", StringComparison.Ordinal);

    public static Step Parse(string line) =>
        line.Split(' ', 5) is [var method, var path, var type, var accept, var body]
        ? new Step(method, path, JsonNode.Parse(body)) { ContentType = type, Accept = accept }
        : throw new FormatException($"expected METHOD PATH CONTENT-TYPE ACCEPT BODY, found: {line}");

    public Step With(string parameter, string value) => this with
    {
        Path = $"{Path}{(Path == Resource ? '?' : '&')}{parameter}={Uri.EscapeDataString(value)}",
    };

    /// <summary>Where it leaves an empty list or map. A JSON patch may remove the only element.</summary>
    public IEnumerable<string> EmptiedPointers()
    {
        static IEnumerable<string> Within(JsonNode? value) => value.Tree()
            .Where(static node => node is JsonObject { Count: 0 } or JsonArray { Count: 0 })
            .Select(node => node.Pointer()[value!.Pointer().Length..]);
        return ContentType != JsonPatch ? Within(Body) : Body.Children().SelectMany(
            static edit => (edit.TextAt("op") == "remove" ? [""] : Within(edit.At("value")))
                .Select(inner => edit.TextAt("path") + inner));
    }

    public override string ToString() => $"{Method} {Path} {ContentType} {Accept} {Body.Text()}";
}
