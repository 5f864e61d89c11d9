using System.Collections.Concurrent;

namespace Keelson.Client.Metrics;

/// <summary>
/// The series of one metric. Each is an instrument with fixed labels, as the exporter needs it, made at its first use.
/// </summary>
/// <param name="labels">Up to three names, in alphabetical order: a meter tells only sorted labels apart.</param>
internal sealed class MetricFamily<TInstrument>(
    string[] labels, Func<KeyValuePair<string, object?>[], TInstrument> create)
{
    private readonly ConcurrentDictionary<(string, string, string), TInstrument> _series = [];

    public TInstrument this[string first = "", string second = "", string third = ""] =>
        _series.TryGetValue((first, second, third), out TInstrument? known) ? known
            : _series[(first, second, third)] =
                create([.. labels.Zip([first, second, third], KeyValuePair.Create<string, object?>)]);
}
