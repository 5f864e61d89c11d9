using System.Net;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>The discovery documents: aggregated for /api and /apis, and separate for each group and version.</summary>
internal sealed class DiscoveryDocuments(ServedGroups groups)
{
    private static readonly KindDescription[] Kinds =
        [APIVersions.Definition, APIGroupList.Definition, APIGroup.Definition, APIResourceList.Definition];

    private readonly DocumentCache _documents = new();

    /// <summary>Null if the path is no discovery document.</summary>
    public Response? Find(HttpContext http)
    {
        // The client's first choice that exists. Only the roots have an aggregated form.
        string[] path = (http.Request.Path.Value ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);
        MediaRange wanted = MediaRange.Parse(http.Request.Headers.Accept.ToString()).FirstOrDefault(range =>
            range.Form.Length == 0
                ? Negotiation.Types.Any(range.Takes)
                : path.Length == 1 && IsAggregated(range) && (range.TakesJson || range.Takes(MediaRange.Yaml)));
        CachedDocument? document = path switch
        {
            ["api"] => FindAggregated(wanted, isCore: true) ?? DescribeCoreGroup(http.Connection),
            ["apis"] => FindAggregated(wanted, isCore: false) ?? Find(
                "apis", json => json.WriteGroups(groups.ByApiService.Where(static group => group.Name.Length > 0))),
            ["apis", var name] when Named.FirstOrDefault(group => group.Name == name) is { } group =>
                Find($"apis/{name}", json => json.WriteGroup(group)),
            ["api" or "apis", ..] parts => FindVersion(string.Join('/', parts)),
            _ => null,
        };
        return document is null ? null : Convert(document, wanted.Type, http.Request.IsTrue("pretty")).Handle();
    }

    /// <summary>All paths except those of objects.</summary>
    public DocumentResponse DescribePaths() => _documents.Find("", () => CachedDocument.Make(json => json.Object(() =>
    {
        IEnumerable<string> paths =
        [
            "/api", "/apis", "/metrics", "/openapi/v2", "/openapi/v3", "/version", .. HealthPaths.All,
            .. Named.Select(static group => $"/apis/{group.Name}"),
            .. groups.Versions().Select(static version => $"/{version.Path}"),
        ];
        json.Array("paths", paths.Order(StringComparer.Ordinal), path => json.Text(path));
    }))).Handle();

    /// <summary>Whether the path lies below a group version, where all paths are for objects.</summary>
    public bool IsBelowVersion(string path) =>
        groups.Versions().Any(version => path.StartsWith($"/{version.Path}/", StringComparison.Ordinal));

    /// <summary>All groups except the core group.</summary>
    private IEnumerable<ServedGroup> Named => groups.All.Where(group => group.Name.Length > 0);

    private static bool IsAggregated(MediaRange range) =>
        range is { Form: AggregatedDiscovery.Name, Version: "v2" or "v2beta1" };

    private static CachedDocument Make(Action<JsonWriter> write, string type = MediaRange.Json) => CachedDocument.Make(
        json =>
        {
            write(json);
            json.Raw("\n"u8);
        },
        type);

    /// <summary>Nearly all clients ask for compact JSON, so only that is cached.</summary>
    private static CachedDocument Convert(CachedDocument json, string? type, bool isIndented)
    {
        var output = new ProtoBuffer();
        switch (type)
        {
            case MediaRange.Yaml:
                YamlWriter.Write(output, json.Content);
                return CachedDocument.Keep(output, type + json.ContentType[MediaRange.Json.Length..]);
            case MediaRange.Protobuf:
                string name = TypeMeta.Read(json.Content.Span).Kind;
                ObjectProtobuf.Write(
                    output, ObjectJson.Read(Kinds.First(description => description.Name == name), json.Content.Span));
                return CachedDocument.Keep(output, type);
            case var _ when isIndented:
                JsonIndenting.Write(output, json.Content.Span.TrimEnd((byte)'\n'));
                return CachedDocument.Keep(output, json.ContentType);
            default:
                return json;
        }
    }

    private CachedDocument? FindVersion(string path) =>
        groups.Versions().FirstOrDefault(version => version.Path == path) is { } found
            ? Find(path, json => json.WriteResources(found))
            : null;

    private CachedDocument Find(string path, Action<GroupDiscovery> write) =>
        _documents.Find(path, () => Make(json => write(new GroupDiscovery(json))));

    /// <summary>Null if the client does not accept aggregated discovery.</summary>
    private CachedDocument? FindAggregated(MediaRange wanted, bool isCore)
    {
        if (!IsAggregated(wanted))
        {
            return null;
        }

        string version = wanted.Version;
        string type = $"{MediaRange.Json};g=apidiscovery.k8s.io;v={version};as={AggregatedDiscovery.Name}";
        IEnumerable<ServedGroup> selected = groups.All.Where(group => group.Name.Length == 0 == isCore);
        return _documents.Find(
            $"{version} {isCore}",
            () => Make(json => new AggregatedDiscovery(json).Write(version, selected), type));
    }

    private CachedDocument DescribeCoreGroup(ConnectionInfo connection)
    {
        IPAddress address = connection.LocalIpAddress ?? IPAddress.Loopback;
        var reached = new IPEndPoint(address, connection.LocalPort);
        IEnumerable<ServedGroupVersion> versions = groups.Versions().Where(version => version.Group.Length == 0);
        return Make(json => new GroupDiscovery(json).WriteCoreGroup(versions, reached.ToString()));
    }
}
