using Keelson.ApiServer.Authentication.Tokens;
using Keelson.ApiServer.Extensions.Aggregation;
using Keelson.ApiServer.Extensions.CustomResources;
using Keelson.ApiServer.Extensions.ResourceMetrics;
using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Handlers;
using Keelson.ApiServer.Handlers.Changes;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Handlers.OpenApi;
using Keelson.ApiServer.Handlers.Reviews;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Tunnels;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Pipeline;

/// <summary>Finds the handler of a request.</summary>
internal sealed class Dispatcher
{
    private static readonly HashSet<string> BuiltInGroups = [.. Scheme.Kinds.Select(static kind => kind.Group)];

    private readonly KindCatalog _kinds;
    private readonly HandlerServices _services;
    private readonly DocumentCache _builtInCache = new();
    private readonly PerKindSetCache<ServedDocuments> _documents;
    private readonly ResourceHandlers _handlers;
    private readonly ReviewDispatcher _reviews;
    private readonly ComponentStatuses _components;
    private readonly TokenDocuments _tokens;

    public Dispatcher(KindCatalog kinds, HandlerServices services, ResourceHandlers handlers, ReviewDispatcher reviews)
    {
        (_kinds, _services) = (kinds, services);
        _handlers = handlers;
        _reviews = reviews;
        _components = new ComponentStatuses(services.Storage);
        Negotiation = new Negotiation(services.Time) { Features = services.Writer.Features };
        _tokens = new TokenDocuments(services.Tokens.Signer);
        _documents = new PerKindSetCache<ServedDocuments>(Describe);
    }

    /// <summary>Selects the response format.</summary>
    public Negotiation Negotiation { get; }

    public required HealthHandler Health { get; init; }

    /// <summary>Handles the requests for aggregated servers.</summary>
    public required Aggregator Aggregator { get; init; }

    public required ResourceMetricsApi Usage { get; init; }

    public required ChangeLogApi ChangeLog { get; init; }

    public required ZPages Debug { get; init; }

    /// <summary>Null without priority and fairness.</summary>
    public FlowDumps? Dumps { get; init; }

    public required StoreReports Store { get; init; }

    public required MachinePages Machine { get; init; }

    public required MachineRecordPages Records { get; init; }

    public required TunnelHandler Tunnels { get; init; }

    public required DefinitionCatalog Definitions { get; init; }

    private FeatureSet Features => _services.Writer.Features.Current;

    public bool IsCustom(RequestInfo info) =>
        info.Group.Contains('.', StringComparison.Ordinal) && Find(info)?.Description.Custom is not null;

    /// <summary>
    /// A client may know of a definition before this server serves it, from a watch or from another server. So a
    /// request for an unknown kind, or for the list of kinds, first waits for pending changes of definitions.
    /// </summary>
    public async ValueTask CatchUpAsync(RequestInfo info, CancellationToken cancellation)
    {
        if (info.IsResource ? Find(info) is not null : !IsAboutKinds(info.Path))
        {
            return;
        }

        if (info.IsResource && !BuiltInGroups.Contains(info.Group)
            && await _services.Storage.ReadRevisionAsync(cancellation) is { IsOK: true, Value.Revision: var now })
        {
            await RevisionWait.WaitAsync(_services.Cacher, now, cancellation);
        }

        if (!info.IsResource || ReviewDispatcher.Find(info) is null)
        {
            await Definitions.CatchUpAsync(cancellation);
        }
    }

    public async ValueTask<Response> HandleAsync(ApiCall call)
    {
        RequestInfo info = call.Info;
        if (!info.IsResource)
        {
            return await DescribeAsync(call);
        }

        if ((await _reviews.HandleAsync(call) ?? await _components.HandleAsync(call) ?? await Usage.HandleAsync(call)
            ?? await ChangeLog.HandleAsync(call)) is { } computed)
        {
            return computed;
        }

        if (Find(info) is not { } kind || !info.IsPathOf(kind.Description))
        {
            return UnservedPaths.Explain(info);
        }

        if (kind.Description is { Custom: not null, IsNamespaced: true }
            && info is { Namespace: "", Verb: not ("list" or "watch") })
        {
            return UnservedPaths.NoPage;
        }

        if (!kind.Has(info.Subresource))
        {
            return kind.Description.Custom is null
                ? UnservedPaths.Explain(info)
                : StatusErrors.NotFound(kind.Description, info.Name);
        }

        if (info is { IsOldWatch: true, Subresource.Length: > 0 })
        {
            return StatusErrors.NoSuchPath;
        }

        bool isHead = HttpMethods.IsHead(call.Http.Request.Method) && info.Subresource != "proxy";
        if (isHead || _handlers.Find(kind, info) is not { } handler)
        {
            return StatusErrors.MethodNotAllowed;
        }

        if (info is { IsCollection: false, Verb: "get" or "delete" or "patch" }
            && info.Name.Contains('%', StringComparison.Ordinal) && StatusErrors.BadNameIfAny(info.Name) is { } bad)
        {
            // An escaped slash stays escaped here, but separates segments upstream.
            return info.Name.Contains("%2F", StringComparison.OrdinalIgnoreCase) ? StatusErrors.NoSuchPath : bad;
        }

        ApiDeprecation? deprecation = kind.Deprecation.Length > 0
            ? new(kind.Deprecation)
            : ApiDeprecation.OfBeta(kind.Description, call.Features);
        deprecation?.AddTo(call.Http);
        return await handler.HandleAsync(call, kind);
    }

    private static bool IsAboutKinds(string path) =>
        path.StartsWith("/apis", StringComparison.Ordinal) || path.StartsWith("/openapi", StringComparison.Ordinal);

    private ServedKind? Find(RequestInfo info) => _kinds.Current.Find(info.Group, info.Version, info.Resource);

    private ServedDocuments Describe(ServedKinds kinds)
    {
        ServedResource[] ListResources(bool isForDiscovery) =>
        [
            .. kinds.All.Where(static kind => kind.Phase != KindPhase.Installing).Select(kind =>
                new ServedResource(kind.Description, [.. _handlers.Names], kind.Has)
                {
                    ReturnsDeleted = kind.Strategy.ReturnsDeleted,
                    // OpenAPI keeps all operations.
                    IsTerminating = isForDiscovery && kind.Phase == KindPhase.Terminating,
                }),
            .. ReviewDispatcher.Kinds.Select(kind => new ServedResource(kind, ["create"], static _ => false)),
            new ServedResource(ComponentStatus.Definition, ["get", "list"], static _ => false),
        ];
        var described = new ServedGroups(ListResources(isForDiscovery: false));
        return new ServedDocuments(
            new ServedGroups([.. ListResources(isForDiscovery: true), .. ResourceMetricsApi.Resources]),
            new OpenApiDocuments(described, _services.Storage, _builtInCache) { Features = Features });
    }

    private async ValueTask<Response> DescribeAsync(ApiCall call)
    {
        // Health checks accept every method.
        if (await Health.HandleAsync(call) is { } health)
        {
            return health;
        }

        if (MachineRecordPages.IsPath(call.Info.Path))
        {
            return await Records.HandleAsync(call);
        }

        if (call.Info.Verb != "get")
        {
            return StatusErrors.MethodNotAllowed;
        }

        if ((Debug.Find(call.Info.Path, call.Http.Request.Headers.Accept.ToString(), call.Features)
            ?? Dumps?.Find(call.Info.Path, call.Http.Request)) is { } page)
        {
            return page;
        }

        ServedDocuments documents = _documents.From(_kinds.Current);
        DiscoveryDocuments discovery = documents.With(Aggregator.Versions);
        OpenApiDocuments openApi = documents.OpenApi;
        return call.Info.Path.Trim('/') switch
        {
            "" => discovery.DescribePaths(),
            "version" => ServedApi.Describe(call.Features.Version),
            StoreReports.Path => await Store.DescribeAsync(call.Cancellation),
            _ when TunnelHandshake.IsPath(call.Info.Path) => Tunnels.Handle(call),
            var path when path.StartsWith(MachinePages.Prefix, StringComparison.Ordinal) =>
                await Machine.ReadAsync(path, call.User, call.Cancellation),
            TokenDocuments.ConfigurationPath =>
                DocumentResponse.OfJson(_tokens.DescribeIssuer(call.Http.Request.Host)),
            TokenDocuments.KeysPath => DocumentResponse.OfJson(_tokens.DescribeKeys(), "application/jwk-set+json"),
            _ => discovery.Find(call.Http) ?? await openApi.FindAsync(call.Http, Aggregator.Versions, call.Cancellation)
                ?? (discovery.IsBelowVersion(call.Info.Path) || UnservedPaths.IsInBuiltInGroup(call.Info.Path)
                    ? StatusErrors.NoSuchPath
                    : UnservedPaths.NoPage),
        };
    }

    private sealed record ServedDocuments(ServedGroups Groups, OpenApiDocuments OpenApi)
    {
        private volatile Merged? _latest;

        /// <summary>Rebuilt when the group versions of aggregated servers change.</summary>
        public DiscoveryDocuments With(IReadOnlyList<ServedGroupVersion> remote) =>
            (_latest is { } latest && ReferenceEquals(latest.Remote, remote)
                ? latest
                : _latest = new Merged(remote, new DiscoveryDocuments(Groups.With(remote)))).Discovery;
    }

    private sealed record Merged(IReadOnlyList<ServedGroupVersion> Remote, DiscoveryDocuments Discovery);
}
