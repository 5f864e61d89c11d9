using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Keelson.Store.Host.Threads;

namespace Keelson.Store;

/// <summary>
/// A queue for each key that callers of this program are updating. Of concurrent compare-and-swap attempts only one
/// succeeds, and each costs a write, so they take turns instead.
/// </summary>
internal static class ChangeLines
{
    private static readonly ConditionalWeakTable<IKeelsonStore, ConcurrentDictionary<Bytes, WaitingLine>> Stores = [];

    public static bool IsAnybodyIn(IKeelsonStore store, Bytes key) =>
        Stores.TryGetValue(store, out ConcurrentDictionary<Bytes, WaitingLine>? lines) && lines.ContainsKey(key);

    public static Place Join(IKeelsonStore store, Bytes key)
    {
        ConcurrentDictionary<Bytes, WaitingLine> lines = Stores.GetValue(store, static _ => new());
        return new Place(lines, key, lines.GetOrAdd(key, static _ => new WaitingLine()));
    }

    internal sealed class Place(ConcurrentDictionary<Bytes, WaitingLine> lines, Bytes key, WaitingLine line)
        : IDisposable
    {
        private readonly WaitingLine.Place _place = line.Join();

        /// <summary>Waits until all earlier callers are done.</summary>
        public ValueTask WaitAsync(CancellationToken cancellationToken) =>
            new(_place.Turn.WaitAsync(cancellationToken));

        public void Dispose()
        {
            _place.Dispose();
            if (line.IsEmpty)
            {
                // A caller that joins this queue right now is not ordered with those in a new one, and may retry.
                lines.TryRemove(key, out _);
            }
        }
    }
}
