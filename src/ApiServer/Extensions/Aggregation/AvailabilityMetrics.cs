using System.Diagnostics.Metrics;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Extensions.Aggregation;

/// <summary>Which APIServices are unavailable (kube-aggregator, pkg/controllers/status/metrics).</summary>
internal sealed class AvailabilityMetrics
{
    private readonly ObjectCache<APIService> _registered;
    private readonly Meter _meter;
    private HashSet<string> _unavailable = [];

    public AvailabilityMetrics(ObjectCache<APIService> registered, Meter meter)
    {
        (_registered, _meter) = (registered, meter);
        meter.CreateObservableGauge(
            "aggregator_unavailable_apiservice",
            () => registered.In("").Select(static service => new Measurement<long>(
                FindFailure(service) is null ? 0 : 1,
                new KeyValuePair<string, object?>("name", service.Metadata.Name))),
            null,
            "1 while an APIService is unavailable.");
    }

    /// <summary>Counts the APIs that have become unavailable since the last call.</summary>
    public void Update()
    {
        APIService[] failing = [.. _registered.In("").Where(static service => FindFailure(service) is not null)];
        foreach (APIService service in failing.Where(service => !_unavailable.Contains(service.Metadata.Name)))
        {
            _meter.CreateCounter<long>(
                "aggregator_unavailable_apiservice_total",
                null,
                "How often an APIService became unavailable.",
                [new("name", service.Metadata.Name), new("reason", FindFailure(service))]).Add(1);
        }

        _unavailable = [.. failing.Select(static service => service.Metadata.Name)];
    }

    private static string? FindFailure(APIService service) =>
        service.Status.Conditions
            ?.Find(static condition => condition is { Type: "Available", Status: "False" })?.Reason;
}
