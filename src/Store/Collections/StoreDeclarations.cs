using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Keelson.Store.Indexes;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Collections;

/// <summary>
/// What a program has declared about the collections of one store. All its collection objects share it.
/// </summary>
internal sealed class StoreDeclarations(IKeelsonStore store)
{
    /// <summary>
    /// A program may have a prefix for each of its users. Further ones are checked, but not remembered.
    /// </summary>
    private const int PrefixesMax = 10_000;

    private static readonly ConditionalWeakTable<IKeelsonStore, StoreDeclarations> Stores = [];

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<Bytes, PrefixDeclarations> _declared = [];
    private readonly HashSet<Bytes> _shared = [];
    private readonly Dictionary<Bytes, StoredVersions> _versions = [];

    /// <summary>Sorted. None begins with another, so a new one can only overlap its neighbours.</summary>
    private readonly List<Bytes> _exclusive = [];

    public static StoreDeclarations Of(IKeelsonStore store) => Stores.GetValue(store, static each => new(each));

    public PrefixDeclarations? Find(Bytes prefix) => _declared.GetValueOrDefault(prefix);

    public PrefixDeclarations Open(Bytes prefix) =>
        _declared.GetOrAdd(prefix, each => new PrefixDeclarations(new IndexSet(store, new IndexLayout(each))));

    public StoredVersions VersionsOf(Bytes prefix)
    {
        lock (_lock)
        {
            if (!_versions.TryGetValue(prefix, out StoredVersions? versions))
            {
                versions = new StoredVersions(store, prefix);
                if (_versions.Count < PrefixesMax)
                {
                    _versions.Add(prefix, versions);
                }
            }

            return versions;
        }
    }

    public void Share(Bytes prefix)
    {
        lock (_lock)
        {
            _shared.Add(prefix);
            _exclusive.Remove(prefix);
        }
    }

    /// <exception cref="ArgumentException">A collection there could see the items of another.</exception>
    public void Claim(Bytes prefix)
    {
        lock (_lock)
        {
            int place = ~_exclusive.BinarySearch(prefix, QueryRange.Ascending);
            if (place < 0 || _shared.Contains(prefix))
            {
                return;
            }

            Rune.DecodeLastFromUtf8(prefix.Span, out Rune last, out _);
            if (Rune.IsLetterOrDigit(last))
            {
                throw new ArgumentException(
                    $"expected a prefix that ends with a separator, as \"{prefix}/\" does, found \"{prefix}\": that "
                    + $"collection would also have the items of \"{prefix}Line\". {Remedy(prefix)}",
                    nameof(prefix));
            }

            if (place > 0 && prefix.Span.StartsWith(_exclusive[place - 1].Span))
            {
                throw new ArgumentException(Overlap(_exclusive[place - 1], prefix), nameof(prefix));
            }

            if (place < _exclusive.Count && _exclusive[place].Span.StartsWith(prefix.Span))
            {
                throw new ArgumentException(Overlap(prefix, _exclusive[place]), nameof(prefix));
            }

            if (_exclusive.Count < PrefixesMax)
            {
                _exclusive.Insert(place, prefix);
            }
        }
    }

    private static string Overlap(Bytes outer, Bytes inner) =>
        $"expected collections whose prefixes do not overlap, found that \"{outer}\" would have the items of "
        + $"\"{inner}\" too: choose another prefix for one of them. {Remedy(outer)}";

    private static string Remedy(Bytes prefix) =>
        $"If that is intended, or the store has items there already, call store.AllowOverlap(\"{prefix}\") first";
}
