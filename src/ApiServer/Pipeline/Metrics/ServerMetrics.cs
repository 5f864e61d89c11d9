using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Handlers.Reviews;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Rpc.Metrics;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Pipeline.Metrics;

/// <summary>The metrics at <c>/metrics</c>, under kube-apiserver's names.</summary>
internal sealed class ServerMetrics : IDisposable
{
    public const string Path = "/metrics";
    public const string ChecksPath = "/metrics/slis";

    private readonly Meter _meter;
    private readonly KindCatalog _kinds;
    private readonly ConcurrentDictionary<RequestLabels, RequestSeries> _series = new();
    private readonly HashSet<((string, string, string) Resource, string Subresource)> _deprecated = [];
    private readonly ComponentMetrics _page;
    private readonly Lock _lock = new();

    /// <summary>A series ends only with its meter, so each resource that can be withdrawn needs its own.</summary>
    private readonly Dictionary<(string Group, string Version, string Resource), Meter> _resources = [];

    private volatile bool _isDisposed;

    public ServerMetrics(Meter meter, KindCatalog kinds, InFlightLimits limits)
    {
        (_meter, _kinds) = (meter, kinds);
        _page = new ComponentMetrics(meter, KubernetesVersion.Newest.ToGitVersion());
        AddSlots("readOnly", limits.Reads);
        AddSlots("mutating", limits.Writes);
        kinds.Withdrawn += ForgetWithdrawn;
    }

    /// <inheritdoc cref="ApiServerOptions.ComponentPorts"/>
    public IReadOnlyDictionary<int, ComponentMetrics> Components { get; init; } =
        new Dictionary<int, ComponentMetrics>();

    /// <summary>
    /// The metrics for a request; null for unknown paths, because clients could create any number of series with them.
    /// </summary>
    public RequestSeries? Find(RequestInfo info, HttpRequest request)
    {
        var labels = RequestLabels.Of(info, request);
        if (_series.TryGetValue(labels, out RequestSeries? found))
        {
            return found;
        }

        lock (_lock)
        {
            if (_isDisposed || !IsServed(info))
            {
                return null;
            }

            return _series.GetOrAdd(labels, static (labels, meter) => new RequestSeries(meter, labels), MeterOf(info));
        }
    }

    public void RecordIfDeprecated(HttpContext context, RequestInfo info)
    {
        if (context.Features.Get<ApiDeprecation>() is not { } deprecation)
        {
            return;
        }

        lock (_lock)
        {
            if (_isDisposed || !_deprecated.Add(((info.Group, info.Version, info.Resource), info.Subresource)))
            {
                return;
            }

            MeterOf(info).CreateObservableGauge(
                "apiserver_requested_deprecated_apis",
                static () => 1L,
                null,
                "1 for each deprecated API that a client has used since the start.",
                [
                    new("group", info.Group), new("removed_release", deprecation.RemovedRelease),
                    new("resource", info.Resource), new("subresource", info.Subresource), new("version", info.Version),
                ]);
        }
    }

    public static Response ResponseOf(string page) =>
        new DocumentResponse(Encoding.UTF8.GetBytes(page)) { ContentType = PrometheusExporter.ContentType };

    /// <summary>Null if the request is for something else. A component's port serves no part of the API.</summary>
    public Response? FindPage(HttpContext context, RequestInfo info) =>
        (Components.Count > 0 ? Components.GetValueOrDefault(context.Connection.LocalPort) : null, info) switch
        {
            (var component, { Path: Path, Verb: "get" }) => ResponseOf((component ?? _page).Render()),
            (null, _) or (_, { Path: "/healthz" }) => null,
            (_, { Path: ChecksPath }) => ResponseOf(ComponentMetrics.RenderChecks(("healthz", HealthPaths.Ping, true))),
            _ => DocumentResponse.OfText("404 page not found\n", StatusCodes.Status404NotFound),
        };

    public void Dispose()
    {
        _isDisposed = true;
        _page.Dispose();
        ForgetWithdrawn(new ServedKinds([]));
    }

    private Meter MeterOf(RequestInfo info)
    {
        // The group of a custom resource has a dot.
        if (!info.Group.Contains('.', StringComparison.Ordinal) || IsReview(info))
        {
            return _meter;
        }

        (string, string, string) resource = (info.Group, info.Version, info.Resource);
        if (!_resources.TryGetValue(resource, out Meter? meter))
        {
            meter = _resources[resource] = new Meter(_meter.Name, _meter.Version, tags: null, scope: _meter);
        }

        return meter;
    }

    /// <summary>Otherwise each definition that ever existed would add 40 kB to the page, and stay in memory.</summary>
    private void ForgetWithdrawn(ServedKinds served)
    {
        lock (_lock)
        {
            HashSet<(string, string, string)> withdrawn =
                [.. _resources.Keys.Where(each => served.Find(each.Group, each.Version, each.Resource) is null)];
            foreach (RequestLabels labels in _series.Keys)
            {
                if (withdrawn.Contains((labels.Group, labels.Version, labels.Resource)))
                {
                    _series.TryRemove(labels, out _);
                }
            }

            _deprecated.RemoveWhere(each => withdrawn.Contains(each.Resource));
            foreach ((string, string, string) resource in withdrawn)
            {
                _resources[resource].Dispose();
                _resources.Remove(resource);
            }
        }
    }

    private bool IsServed(RequestInfo info) => !info.IsResource
        ? info.Path is "/healthz" or "/livez" or "/readyz" or Path
        : _kinds.Current.Find(info.Group, info.Version, info.Resource)?.Has(info.Subresource) ?? IsReview(info);

    private static bool IsReview(RequestInfo info) =>
        info.Subresource.Length == 0 && ReviewDispatcher.Find(info) is not null;

    private void AddSlots(string kind, InFlightSlots slots) => _meter.CreateObservableGauge(
        "apiserver_current_inflight_requests",
        () => (long)slots.RecentPeak,
        null,
        "Maximal number of currently used inflight request limit of this apiserver per request kind in last second.",
        [new("request_kind", kind)]);
}
