using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Pipeline;

/// <summary>
/// /statusz and /flagz, as text or as documents (apiserver, pkg/server/statusz and pkg/server/flagz).
/// </summary>
/// <param name="flags">By their names without dashes.</param>
internal sealed class ZPages(IReadOnlyDictionary<string, string> flags, TimeProvider time)
{
    private const string Group = "config.k8s.io";
    private const string Component = "kube-apiserver";

    private static readonly string[] Paths =
        ["/flagz", "/healthz", "/livez", "/metrics", "/readyz", "/statusz", "/version"];

    private readonly DateTimeOffset _started = time.GetUtcNow();

    /// <summary>Null for another path, or if the cluster lacks the page.</summary>
    public Response? Find(string path, string accept, FeatureSet features) =>
        path == "/statusz" && features.Has(Feature.ComponentStatusz)
            ? Respond("Statusz", DescribeStatus(features.Version), accept)
        : path == "/flagz" && features.Has(Feature.ComponentFlagz)
            ? Respond("Flagz", new() { ["flags"] = DescribeFlags() }, accept)
        : null;

    private static Response Respond(string kind, JsonObject members, string accept)
    {
        foreach (MediaRange range in MediaRange.Parse(accept))
        {
            if (range is { Group: Group, Version: "v1alpha1" or "v1beta1", Type: MediaRange.Json or MediaRange.Yaml }
                && range.Form == kind)
            {
                return ToDocument(kind, members, range);
            }

            if (range.Form.Length == 0 && (range.IsAny || range.Type is "text/plain" or "text/*"))
            {
                return DocumentResponse.OfText(ToText(kind, members["flags"]?.AsObject() ?? members));
            }
        }

        return StatusErrors.NotAcceptable([MediaRange.Json, MediaRange.Yaml, "text/plain"]);
    }

    private static DocumentResponse ToDocument(string kind, JsonObject members, MediaRange range)
    {
        members.Insert(0, "kind", kind);
        members.Insert(1, "apiVersion", $"{Group}/{range.Version}");
        members.Insert(2, "metadata", new JsonObject { ["name"] = Component });
        if (range.Type == MediaRange.Json)
        {
            return DocumentResponse.OfJson(members);
        }

        var yaml = new PooledBuffer();
        YamlWriter.Write(yaml, Encoding.UTF8.GetBytes(members.ToJsonString()));
        return new DocumentResponse(yaml) { ContentType = MediaRange.Yaml };
    }

    /// <summary>Upstream changes its separators at random, so that nobody parses this form.</summary>
    private static string ToText(string kind, JsonObject members) =>
        $"{Component} {kind.ToLowerInvariant()}\n\n" + string.Concat(members.Select(static member =>
            $"{member.Key}: {(member.Value is JsonArray list ? string.Join(' ', list) : member.Value)}\n"));

    private JsonObject DescribeFlags() => new(
        flags.OrderBy(static flag => flag.Key, StringComparer.Ordinal)
            .Select(static flag => KeyValuePair.Create(flag.Key, (JsonNode?)flag.Value)));

    private JsonObject DescribeStatus(KubernetesVersion version) => new()
    {
        ["startTime"] = Rfc3339.InSeconds(_started),
        ["uptimeSeconds"] = Math.Max(0, (long)(time.GetUtcNow() - _started).TotalSeconds),
        ["goVersion"] = System.Runtime.InteropServices.RuntimeInformation.FrameworkDescription,
        ["binaryVersion"] = KubernetesVersion.Newest.ToGitVersion().TrimStart('v'),
        ["emulationVersion"] = $"{version}",
        ["paths"] = new JsonArray([.. Paths.Select(static path => (JsonNode)path)]),
    };
}
