using Keelson.ApiServer.Access.Reviews;
using Keelson.ApiServer.Aggregation;
using Keelson.ApiServer.Discovery;
using Keelson.ApiServer.OpenApi;
using Keelson.ApiServer.Representations;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Tokens;
using Keelson.ApiServer.Usage;
using Keelson.ApiServer.Verbs;
using Keelson.Objects.CoreV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Edge;

/// <summary>Finds the handler of a request.</summary>
internal sealed class Dispatcher
{
    private readonly KindCatalog _kinds;
    private readonly Derived<Documents> _documents;
    private readonly HealthHandler _health;
    private readonly ResourceVerbs _verbs;
    private readonly ReviewDispatcher _reviews;
    private readonly ComponentStatuses _components;
    private readonly TokenDocuments _tokens;

    public Dispatcher(KindCatalog kinds, VerbServices services, ResourceVerbs verbs, ReviewDispatcher reviews)
    {
        _kinds = kinds;
        _verbs = verbs;
        _reviews = reviews;
        _health = new HealthHandler(services.Storage);
        _components = new ComponentStatuses(services.Storage);
        Negotiation = new Negotiation(services.Time);
        _tokens = new TokenDocuments(services.Tokens.Signer);
        _documents = new Derived<Documents>(Describe);
    }

    /// <summary>Selects the response format.</summary>
    public Negotiation Negotiation { get; }

    /// <summary>Has the requests for other servers.</summary>
    public required Aggregator Aggregator { get; init; }

    public required UsageApi Usage { get; init; }

    public async ValueTask<Answer> AnswerAsync(ApiCall call)
    {
        RequestInfo info = call.Info;
        if (!info.IsResource)
        {
            return await DescribeAsync(call);
        }

        if ((await _reviews.AnswerAsync(call) ?? await _components.AnswerAsync(call) ?? await Usage.AnswerAsync(call))
            is { } computed)
        {
            return computed;
        }

        if (_kinds.Current.Find(info.Group, info.Version, info.Resource) is not { } kind || !kind.Has(info.Subresource)
            || !info.IsPathOf(kind.Description))
        {
            return UnservedPaths.Explain(info);
        }

        bool isHead = HttpMethods.IsHead(call.Http.Request.Method) && info.Subresource != "proxy";
        if (isHead || _verbs.Find(kind, info) is not { } verb)
        {
            return kind.Allows(info.Verb) ? StatusErrors.MethodNotAllowed : UnservedPaths.Explain(kind.Description);
        }

        if (kind.Deprecation.Length > 0)
        {
            Warnings.Add(call.Http, kind.Deprecation);
        }

        return await verb.AnswerAsync(call, kind);
    }

    private Documents Describe(ServedKinds kinds)
    {
        ServedResource[] resources =
        [
            .. kinds.All.Select(
                kind => new ServedResource(kind.Description, [.. _verbs.Names.Where(kind.Allows)], kind.Has)),
            .. ReviewDispatcher.Kinds.Select(kind => new ServedResource(kind, ["create"], static _ => false)),
            new ServedResource(ComponentStatus.Definition, ["get", "list"], static _ => false),
        ];
        return new Documents(
            new ServedGroups([.. resources, .. UsageApi.Resources]), new OpenApiDocuments(new ServedGroups(resources)));
    }

    private async ValueTask<Answer> DescribeAsync(ApiCall call)
    {
        // Health checks accept every method.
        if (await _health.AnswerAsync(call) is { } health)
        {
            return health;
        }

        if (call.Info.Verb != "get")
        {
            return StatusErrors.MethodNotAllowed;
        }

        Documents documents = _documents.From(_kinds.Current);
        DiscoveryDocuments discovery = documents.With(Aggregator.Versions);
        OpenApiDocuments openApi = documents.OpenApi;
        return call.Info.Path.Trim('/') switch
        {
            "" => discovery.DescribePaths(),
            "version" => ServedApi.Describe(),
            TokenDocuments.ConfigurationPath =>
                DocumentAnswer.OfJson(TokenDocuments.DescribeIssuer(call.Http.Request.Host)),
            TokenDocuments.KeysPath => DocumentAnswer.OfJson(_tokens.DescribeKeys(), "application/jwk-set+json"),
            _ => discovery.Find(call.Http) ?? openApi.Find(call.Http) ?? (discovery.IsBelowVersion(call.Info.Path)
                ? StatusErrors.NoSuchPath
                : UnservedPaths.NoPage),
        };
    }

    private sealed record Documents(ServedGroups Groups, OpenApiDocuments OpenApi)
    {
        private volatile Merged? _latest;

        /// <summary>Made anew when the versions of other servers are other ones.</summary>
        public DiscoveryDocuments With(IReadOnlyList<ServedGroupVersion> remote) =>
            (_latest is { } latest && ReferenceEquals(latest.Remote, remote)
                ? latest
                : _latest = new Merged(remote, new DiscoveryDocuments(Groups.With(remote)))).Discovery;
    }

    private sealed record Merged(IReadOnlyList<ServedGroupVersion> Remote, DiscoveryDocuments Discovery);
}
