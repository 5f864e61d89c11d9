using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Rpc.Metrics;

namespace Keelson.ApiServer.Pipeline.Metrics;

/// <summary>
/// The number of objects of each kind. Counted once a minute, not at each scrape (apiserver,
/// pkg/registry/generic/registry/store.go: startObservingCount).
/// </summary>
internal sealed class ObjectCounts(Meter meter, ObjectStorage storage, KindCatalog kinds)
{
    private const string Help =
        "Number of stored objects at the time of last check split by kind. In case of a fetching error, the value "
        + "will be -1.";

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>By key prefix; null while the kind is not served.</summary>
    private readonly ConcurrentDictionary<string, long?> _counts = new();

    public async Task RunAsync(TimeProvider time, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(Interval, time);
        do
        {
            await CountAsync(cancellation);
        }
        while (await timer.WaitForNextTickAsync(cancellation));
    }

    private async ValueTask CountAsync(CancellationToken cancellation)
    {
        Dictionary<string, KindDescription> stored = kinds.Current.All.Select(static kind => kind.Description)
            .DistinctBy(ObjectKeys.PrefixOf, StringComparer.Ordinal).ToDictionary(ObjectKeys.PrefixOf);
        foreach (string prefix in _counts.Keys.Where(prefix => !stored.ContainsKey(prefix)))
        {
            _counts[prefix] = null;
        }

        foreach ((string prefix, KindDescription kind) in stored)
        {
            if (_counts.TryAdd(prefix, -1))
            {
                Add(kind, prefix);
            }

            var keys = KeyBounds.Prefix(ObjectKeys.All(kind, ""));
            ApiResult<RangeReply> read =
                await storage.ReadAsync(new RangeCommand(keys) { CountOnly = true }, cancellation);
            _counts[prefix] = read.IsOK ? read.Value.Count : -1;
            read.Value?.Dispose();
        }
    }

    private void Add(KindDescription kind, string prefix)
    {
        IEnumerable<Measurement<long>> Read() => _counts[prefix] is { } count ? [new(count)] : [];
        string name = kind.Group.Length == 0 ? kind.Plural : $"{kind.Plural}.{kind.Group}";
        // The first name is deprecated, but dashboards use it.
        meter.CreateObservableGauge("apiserver_storage_objects", Read, null, Help, [new("resource", name)]);
        meter.CreateObservableGauge(
            "apiserver_resource_objects", Read, null, Help,
            Labels.Of(new("group", kind.Group), new("resource", kind.Plural)));
    }
}
