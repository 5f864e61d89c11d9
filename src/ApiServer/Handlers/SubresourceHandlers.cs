using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// The verbs of subresources. Most subresources are parts of the object, read and written by the same verbs as the
/// whole.
/// </summary>
internal sealed class SubresourceHandlers
{
    private readonly IReadOnlyDictionary<string, IResourceHandler> _common;
    private readonly IResourceHandler _log;
    private readonly IResourceHandler _connect;
    private readonly IResourceHandler _proxy;
    private readonly IResourceHandler _bind;
    private readonly IResourceHandler _evict;
    private readonly IResourceHandler _getScale;
    private readonly IResourceHandler _token;

    public SubresourceHandlers(
        ServedKinds kinds, HandlerServices services, IReadOnlyDictionary<string, IResourceHandler> common)
    {
        (ObjectStorage storage, _, ObjectWriter writer, TimeProvider time) = services;
        _common = common;
        var sent = new SubresourceBodies(services.Review, services.Namespaces, time);
        _log = new ConnectHandler(storage, kinds.Find(Node.Definition).Codec, services.Nodes);
        _connect = new ReviewedConnection(_log, services.Review);
        _proxy = new ReviewedConnection(services.Proxy, services.Review);
        _bind = new BindHandler(kinds.Find(Pod.Definition), new PodBinding(writer, time), sent);
        var budgets = new DisruptionBudgets(kinds.Find(PodDisruptionBudget.Definition), storage, writer, time);
        _evict = new EvictHandler(new PodEviction(storage, writer, budgets, time), sent);
        _getScale = new GetScaleHandler(storage);
        _token = new TokenHandler(services.Tokens, new ObjectReader(services.Storage), sent);
    }

    /// <summary>Null if the verb is not supported.</summary>
    public IResourceHandler? Find(RequestInfo info) => (info.Subresource, info.Verb) switch
    {
        ("attach" or "exec" or "portforward", "get" or "create") => _connect,
        ("log", "get") => _log,
        ("proxy", "get" or "create" or "update" or "patch" or "delete" or "options") => _proxy,
        ("binding", "create") => _bind,
        ("eviction", "create") => _evict,
        ("token", "create") => _token,
        ("finalize", "update") => _common["update"],
        ("scale", "get") => _getScale,
        ("attach" or "exec" or "portforward" or "log" or "binding" or "eviction" or "finalize" or "token", _) => null,
        (_, "get" or "update" or "patch") => _common.GetValueOrDefault(info.Verb),
        _ => null,
    };

    /// <summary>The deprecated collection of bindings.</summary>
    public IResourceHandler? FindBinding(RequestInfo info) => info.Verb == "create" ? _bind : null;
}
