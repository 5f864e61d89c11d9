using System.Net;
using Keelson.ApiServer.Representations;
using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Discovery;

/// <summary>The discovery documents: aggregated for /api and /apis, and separate for each group and version.</summary>
internal sealed class DiscoveryDocuments(ServedGroups groups)
{
    private readonly DocumentCache _documents = new();

    /// <summary>Null if the path is no discovery document.</summary>
    public Answer? Find(HttpContext http)
    {
        string accept = http.Request.Headers.Accept.ToString();
        return (http.Request.Path.Value ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["api"] => FindAggregated(accept, isCore: true) ?? DescribeCoreGroup(http.Connection),
            ["apis"] => FindAggregated(accept, isCore: false) ?? Find("apis", json => json.WriteGroups(Named)),
            ["apis", var name] when Named.FirstOrDefault(group => group.Name == name) is { } group =>
                Find($"apis/{name}", json => json.WriteGroup(group)),
            ["api" or "apis", ..] parts => FindVersion(string.Join('/', parts)),
            _ => null,
        };
    }

    /// <summary>All paths except those of objects.</summary>
    public DocumentAnswer DescribePaths() => _documents.Find("", () => CachedDocument.Make(json => json.Object(() =>
    {
        IEnumerable<string> paths =
        [
            "/api", "/apis", "/metrics", "/openapi/v2", "/openapi/v3", "/version", .. HealthPaths.All,
            .. Named.Select(static group => $"/apis/{group.Name}"),
            .. groups.Versions().Select(static version => $"/{version.Path}"),
        ];
        json.Array("paths", paths.Order(StringComparer.Ordinal), path => json.Text(path));
    }))).Answer();

    /// <summary>Whether the path lies below a group version, where all paths are for objects.</summary>
    public bool IsBelowVersion(string path) =>
        groups.Versions().Any(version => path.StartsWith($"/{version.Path}/", StringComparison.Ordinal));

    /// <summary>All groups except the core group.</summary>
    private IEnumerable<ServedGroup> Named => groups.All.Where(group => group.Name.Length > 0);

    private DocumentAnswer? FindVersion(string path) =>
        groups.Versions().FirstOrDefault(version => version.Path == path) is { } found
            ? Find(path, json => json.WriteResources(found))
            : null;

    private DocumentAnswer Find(string path, Action<GroupDiscovery> write) =>
        _documents.Find(path, () => CachedDocument.Make(json => write(new GroupDiscovery(json)))).Answer();

    /// <summary>Null if the client does not accept aggregated discovery.</summary>
    private DocumentAnswer? FindAggregated(string accept, bool isCore)
    {
        MediaRange wanted = MediaRange.Parse(accept).FirstOrDefault(range => range.TakesJson);
        if (wanted.Form != AggregatedDiscovery.Name || wanted.Version is not ("v2" or "v2beta1"))
        {
            return null;
        }

        string version = wanted.Version;
        string type = $"{MediaRange.Json};g=apidiscovery.k8s.io;v={version};as={AggregatedDiscovery.Name}";
        IEnumerable<ServedGroup> selected = groups.All.Where(group => group.Name.Length == 0 == isCore);
        return _documents.Find(
            $"{version} {isCore}",
            () => CachedDocument.Make(json => new AggregatedDiscovery(json).Write(version, selected), type)).Answer();
    }

    private DocumentAnswer DescribeCoreGroup(ConnectionInfo connection)
    {
        IPAddress address = connection.LocalIpAddress ?? IPAddress.Loopback;
        var reached = new IPEndPoint(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, connection.LocalPort);
        IEnumerable<ServedGroupVersion> versions = groups.Versions().Where(version => version.Group.Length == 0);
        return CachedDocument.Make(json =>
            new GroupDiscovery(json).WriteCoreGroup(versions, reached.ToString())).Answer();
    }
}
