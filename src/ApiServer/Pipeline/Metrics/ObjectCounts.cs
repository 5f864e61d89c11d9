using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;

namespace Keelson.ApiServer.Pipeline.Metrics;

/// <summary>
/// The number of objects of each kind. Counted once a minute, not at each scrape (apiserver,
/// pkg/registry/generic/registry/store.go: startObservingCount).
/// </summary>
internal sealed class ObjectCounts
{
    private const string Help =
        "Number of stored objects at the time of last check split by kind. In case of a fetching error, the value "
        + "will be -1.";

    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private readonly ObjectStorage _storage;
    private readonly KindCatalog _kinds;

    /// <summary>By key prefix.</summary>
    private readonly ConcurrentDictionary<string, (KindDescription Kind, long Count)> _counts = new();

    public ObjectCounts(Meter meter, ObjectStorage storage, KindCatalog kinds)
    {
        (_storage, _kinds) = (storage, kinds);
        // The first name is deprecated, but dashboards use it.
        Add(meter, "apiserver_storage_objects", static kind =>
            [new("resource", kind.Group.Length == 0 ? kind.Plural : $"{kind.Plural}.{kind.Group}")]);
        Add(meter, "apiserver_resource_objects", static kind =>
            [new("group", kind.Group), new("resource", kind.Plural)]);
    }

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
        Dictionary<string, KindDescription> stored = _kinds.Current.All.Select(static kind => kind.Description)
            .DistinctBy(ObjectKeys.PrefixOf, StringComparer.Ordinal).ToDictionary(ObjectKeys.PrefixOf);
        foreach (string prefix in _counts.Keys.Where(prefix => !stored.ContainsKey(prefix)))
        {
            _counts.TryRemove(prefix, out _);
        }

        foreach ((string prefix, KindDescription kind) in stored)
        {
            var keys = KeyBounds.Prefix(ObjectKeys.All(kind, ""));
            ApiResult<RangeReply> read =
                await _storage.ReadAsync(new RangeCommand(keys) { CountOnly = true }, cancellation);
            _counts[prefix] = (kind, read.IsOK ? read.Value.Count : -1);
            read.Value?.Dispose();
        }
    }

    private void Add(Meter meter, string name, Func<KindDescription, KeyValuePair<string, object?>[]> labelsOf) =>
        meter.CreateObservableGauge(
            name,
            () => _counts.Values.Select(each => new Measurement<long>(each.Count, labelsOf(each.Kind))),
            null,
            Help);
}
