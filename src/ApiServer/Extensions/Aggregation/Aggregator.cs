using Keelson.ApiServer.Handlers.Discovery;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Transport;
using Keelson.ApiServer.WatchCache;
using Keelson.Base.Tasks;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Extensions.Aggregation;

/// <summary>
/// Passes requests on to the servers that APIServices name. The versions of this server's own kinds stay its own, so no
/// APIService can make a cluster unusable.
/// </summary>
internal sealed class Aggregator : ICacheListener, IWriteObserver, IAsyncDisposable
{
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(2);

    private readonly AggregationServices _services;
    private readonly RandomNames _random;
    private readonly ObjectCache<APIService> _registered;
    private readonly HashSet<string> _own;
    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _loops = [];

    /// <summary>By the name of the APIService. Replaced as a whole.</summary>
    private volatile Dictionary<string, RemoteApi> _apis = [];
    private volatile IReadOnlyList<ServedGroupVersion> _versions = [];

    /// <param name="random">Chooses among the pods of a server.</param>
    public Aggregator(AggregationServices services, RandomNames random)
    {
        (_services, _random) = (services, random);
        _own = [.. Scheme.Kinds.Where(static kind => !kind.Group.EndsWith("metrics.k8s.io", StringComparison.Ordinal))
            .Concat(services.Kinds.All.Select(static kind => kind.Description))
            .Select(static kind => $"{kind.Version}.{kind.Group}")];
        _registered = new(services.Storage, services.Time, services.Logger.ObjectUnreadable)
        {
            SettleTimeout = SettleTimeout,
        };
        _registered.Changed += Reconcile;
    }

    /// <summary>For discovery. The same instance until the next check or change.</summary>
    public IReadOnlyList<ServedGroupVersion> Versions => _versions;

    /// <summary>All APIServices, the local ones too.</summary>
    public ObjectCache<APIService> Registered => _registered;

    /// <summary>Null if the request is for this server itself.</summary>
    public Response? Find(HttpRequest request, UserInfo user)
    {
        Dictionary<string, RemoteApi> apis = _apis;
        if (apis.Count == 0 || NameIn(request.Path.Value) is not { } name || !apis.TryGetValue(name, out var api))
        {
            return null;
        }

        RemoteRoute route = api.Route;
        if (route.Authorities.Count == 0)
        {
            return DocumentResponse.OfText("service unavailable\n", StatusCodes.Status503ServiceUnavailable);
        }

        PodAuthority authority = route.Authorities[(int)(_random.NewNumber() % route.Authorities.Count)];
        Backend backend = route.At(authority, Backend.Escape(request.Path.Value!) + request.QueryString);
        return FrontProxy.CanForward(user)
            ? new ProxiedResponse(backend, "") { User = user }
            : StatusErrors.BadRequest("the user's name or groups have characters that no header can carry");
    }

    public ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation) =>
        _registered.BeginAsync(revision, cancellation);

    public void Apply(ServedKind kind, StoreEvent storeEvent)
    {
        _registered.Apply(kind, storeEvent);
        if (kind.Description != Service.Definition && kind.Description != EndpointSlice.Definition)
        {
            return;
        }

        // Slices whose names do not begin with their service's are only noticed by the next periodic check.
        foreach (RemoteApi api in _apis.Values.Where(api => storeEvent.KeyText.StartsWith(
            ObjectKeys.PrefixOf(kind.Description, api.Reference.Namespace) + api.Reference.Name,
            StringComparison.Ordinal)))
        {
            api.Wake();
        }
    }

    /// <summary>
    /// Delays the response to a write of an APIService until it is in effect, unless its server is slow to respond.
    /// </summary>
    public async ValueTask SettleAsync(WriteRequest write, Revision revision)
    {
        if (write.Kind.Description != APIService.Definition || write.Subresource.Length > 0
            || write.User == UserInfo.Server)
        {
            return;
        }

        await _registered.SettleAsync(write, revision);
        // The write has succeeded, even if a first check takes longer than this wait.
        await Task.WhenAll(_apis.Values.Select(static api => api.FirstCheck)).WaitAsync(SettleTimeout, _services.Time)
            .IgnoreFailure();
    }

    /// <summary>Call this after the watch cache has stopped.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_loops);
        _stop.Dispose();
    }

    /// <summary>The name of the APIService that would serve a path.</summary>
    private static string? NameIn(string? path) => path?.Split('/', 7) switch
    {
        ["", "apis", var group, var version, ..] => NameOf(group, version),
        ["", "openapi", "v3", "apis", var group, var version] => NameOf(group, version),
        _ => null,
    };

    private static string? NameOf(string group, string version) =>
        version.Contains('.', StringComparison.Ordinal) ? null : $"{version}.{group}";

    private void Reconcile()
    {
        Dictionary<string, RemoteApi> before = _apis;
        Dictionary<string, RemoteApi> after = _registered.In("")
            .Where(service => service.Spec.Service is not null && !_own.Contains(service.Metadata.Name))
            .ToDictionary(static service => service.Metadata.Name, service =>
                before.GetValueOrDefault(service.Metadata.Name) is { } api && api.IsFor(service)
                    ? api
                    : new(service, _services));
        _apis = after;
        foreach (RemoteApi gone in before.Values.Except(after.Values))
        {
            gone.Stop();
        }

        _loops.RemoveAll(static loop => loop.IsCompletedSuccessfully);
        _loops.AddRange(after.Values.Except(before.Values).Select(api => api.RunAsync(Describe, _stop.Token)));
        Describe();
    }

    private void Describe()
    {
        lock (_lock)
        {
            _versions = [.. _apis.Values.Select(static api => api.Route.Version)];
        }
    }
}
