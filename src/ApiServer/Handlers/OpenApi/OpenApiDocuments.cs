using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Objects.Json;
using Keelson.Objects.Tables;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// The OpenAPI documents, from which clients learn fields and operations (kube-openapi, pkg/handler3). Each is created
/// by the first request for it.
/// </summary>
/// <param name="groups">What is served now.</param>
/// <param name="storage">Has the definitions of custom kinds.</param>
/// <param name="builtInCache">For the documents of built-in versions, which outlive changes of the others.</param>
internal sealed class OpenApiDocuments(ServedGroups groups, ObjectStorage storage, DocumentCache builtInCache)
{
    private const string V2Path = "/openapi/v2";
    private const string Index = "/openapi/v3";

    private readonly DocumentCache _documents = new();

    private readonly string[] _builtIn =
        [.. groups.Versions().Where(static version => !IsCustom(version)).Select(static version => version.ApiVersion)];

    private volatile V2Cache? _v2;

    /// <summary>Fields that only later versions have are left out.</summary>
    public FeatureSet Features { get; init; } = FeatureSet.Newest;

    private IEnumerable<DiscoveryPath> Others => DiscoveryPath.Above(groups.Versions());

    /// <summary>Null if the path is no OpenAPI document.</summary>
    /// <param name="remote">The versions of other servers. Requests for their documents are passed on to them.</param>
    public async ValueTask<Response?> FindAsync(
        HttpContext http, IReadOnlyList<ServedGroupVersion> remote, CancellationToken cancellation)
    {
        string path = (http.Request.Path.Value ?? "").TrimEnd('/');
        ServedGroupVersion? version = groups.Versions().FirstOrDefault(version => path == $"{Index}/{version.Path}");
        DiscoveryPath? other = version is null && path.StartsWith($"{Index}/", StringComparison.Ordinal)
            ? Others.FirstOrDefault(each => path == $"{Index}/{each.Path}")
            : null;
        if (path is not (V2Path or Index) && version is null && other is null)
        {
            return null;
        }

        MediaRange form = MediaRange.Parse(http.Request.Headers.Accept.ToString()).FirstOrDefault(
            range => range.TakesJson || (path == V2Path && SwaggerProtobuf.Is(range.Type)));
        string hash = http.Request.Parameter("hash");
        return form.Type is null ? StatusErrors.NotAcceptable([MediaRange.Json])
            : version is not null ? await FindVersionAsync(version, hash, cancellation)
            : other is not null ? FindOther(other, hash)
            : path == Index ? CachedDocument.Make(json => WriteIndex(json, remote)).Handle()
            : await FindV2Async(form.TakesJson, remote, cancellation);
    }

    private static IEnumerable<KindDescription> KindsOf(ServedGroupVersion version) =>
        version.Resources.Select(static resource => resource.Kind);

    private static bool IsCustom(ServedGroupVersion version) =>
        KindsOf(version).Any(static kind => kind.Custom is not null);

    private static CachedDocument ToProtobuf(CachedDocument document)
    {
        using JsonDocument whole = SwaggerProtobuf.Parse(document);
        var output = new ProtoBuffer();
        new SwaggerProtobuf(output).Write(whole.RootElement);
        return CachedDocument.Keep(output, SwaggerProtobuf.ContentType);
    }

    private async ValueTask<Response> FindV2Async(
        bool isJson, IReadOnlyList<ServedGroupVersion> remote, CancellationToken cancellation)
    {
        CachedDocument[] parts = [.. remote.Select(static version => version.RemoteSwagger).OfType<CachedDocument>()];
        string hashes = string.Concat(parts.Select(static part => part.Hash));
        DocumentCache cache = (_v2 is { } known && known.PartHashes == hashes ? known : _v2 = new(hashes, new())).Forms;
        string name = isJson ? V2Path : SwaggerProtobuf.ContentType;
        var custom = new CustomSchemas(SpecificationVersion.Two) { Features = Features };
        if (!cache.Has(name)
            && await custom.ReadAsync(storage, groups.Versions().SelectMany(KindsOf), cancellation) is { } error)
        {
            return error;
        }

        return cache.Find(name, () =>
        {
            CachedDocument own =
                CachedDocument.Make(json => Write(json, SpecificationVersion.Two, groups.Versions(), custom, Others));
            CachedDocument whole = parts.Length == 0 ? own : AggregatedSwagger.Merge(own, parts);
            return isJson ? whole : ToProtobuf(whole);
        }).Handle();
    }

    private void Write(
        JsonWriter json,
        SpecificationVersion version,
        IEnumerable<ServedGroupVersion> described,
        CustomSchemas custom,
        params IEnumerable<DiscoveryPath> others)
    {
        var definitions = new DefinitionWriter(json, version, _builtIn) { Custom = custom, Features = Features };
        OpenApiDocument.Write(json, version, described, definitions, others);
    }

    private void WriteIndex(JsonWriter json, IReadOnlyList<ServedGroupVersion> remote) =>
        json.Object(() => json.Object("paths", () =>
        {
            foreach (ServedGroupVersion version in remote.Concat(groups.Versions())
                .DistinctBy(static version => version.Path))
            {
                if ((version.Remote is null ? UrlOf(version) : version.RemoteOpenApi) is { } url)
                {
                    json.Object(version.Path, () => json.Text("serverRelativeURL", url));
                }
            }

            foreach (DiscoveryPath other in Others)
            {
                json.Object(other.Path, () => json.Text("serverRelativeURL", UrlOf(other)));
            }
        }));

    private string UrlOf(DiscoveryPath other) => $"{Index}/{other.Path}?hash={HashOf(other.Path)}";

    /// <summary>These documents are small and seldom read, so they are not kept.</summary>
    private Response FindOther(DiscoveryPath other, string hash)
    {
        string current = HashOf(other.Path);
        if (hash.Length > 0 && hash != current)
        {
            return new RedirectResponse(UrlOf(other));
        }

        const SpecificationVersion Three = SpecificationVersion.Three;
        CachedDocument document = CachedDocument.Make(json => Write(json, Three, [], new(Three), other));
        DocumentResponse response = (document with { Hash = current }).Handle();
        return hash.Length > 0 ? new ImmutableResponse(response) : response;
    }

    private string UrlOf(ServedGroupVersion version) => $"{Index}/{version.Path}?hash={HashOf(version)}";

    /// <summary>
    /// Documents with custom kinds are not kept: together they can be huge, and clients keep them by hash.
    /// </summary>
    /// <param name="version">The requested group version.</param>
    /// <param name="hash">The hash in the request; may be empty.</param>
    private async ValueTask<Response> FindVersionAsync(
        ServedGroupVersion version, string hash, CancellationToken cancellation)
    {
        string current = HashOf(version);
        if (hash.Length > 0 && hash != current)
        {
            return new RedirectResponse(UrlOf(version));
        }

        var custom = new CustomSchemas(SpecificationVersion.Three) { Features = Features };
        if (await custom.ReadAsync(storage, KindsOf(version), cancellation) is { } error)
        {
            return error;
        }

        CachedDocument Make() => CachedDocument.Make(json =>
            Write(json, SpecificationVersion.Three, [version], custom)) with
        {
            Hash = current,
        };
        DocumentResponse response = (IsCustom(version) ? Make() : builtInCache.Find(current, Make)).Handle();
        return hash.Length > 0 ? new ImmutableResponse(response) : response;
    }

    /// <summary>
    /// Changes whenever the document does. Computed without the document, from the served resources, their definitions
    /// and the program's build.
    /// </summary>
    private string HashOf(ServedGroupVersion version) => _documents.Find($"hash of {version.Path}", () =>
    {
        CachedDocument served = CachedDocument.Make(json => new GroupDiscovery(json).WriteResources(version));
        string hash = HashOf([served.Hash, .. KindsOf(version).Select(static kind => kind.Custom?.Source)]);
        return served with { Content = default, Hash = hash };
    }).Hash;

    private string HashOf(params IEnumerable<string?> content)
    {
        IEnumerable<string?> sources =
        [
            .. content, $"{Features.Version}",
            $"{typeof(TypeTable).Module.ModuleVersionId}", $"{typeof(OpenApiDocument).Module.ModuleVersionId}",
        ];
        return Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', sources))));
    }

    /// <summary>The OpenAPI 2 document, for as long as the parts of aggregated servers stay the same.</summary>
    private sealed record V2Cache(string PartHashes, DocumentCache Forms);
}
