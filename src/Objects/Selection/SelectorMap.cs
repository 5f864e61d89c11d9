namespace Keelson.Objects.Selection;

/// <summary>
/// Finds the selectors that match an object without trying all of them. Each is indexed by one label that it requires:
/// the one with the fewest selectors so far, so that a label that all share does not collect them. Not thread-safe.
/// </summary>
internal sealed class SelectorMap<TKey>
    where TKey : notnull
{
    private readonly Dictionary<TKey, IndexedSelector> _entries = [];
    private readonly SetMap<(string Namespace, string Label, string Value), TKey> _byLabel = new();

    /// <param name="ns">Where the selector selects; empty for all namespaces.</param>
    /// <param name="selector">Null removes the key.</param>
    public void Set(TKey key, string ns, IReadOnlyList<LabelRequirement>? selector)
    {
        Remove(key);
        if (selector is null)
        {
            return;
        }

        (string, string, string)[] labels =
            LabelSelectors.Narrowest(selector, (label, value) => _byLabel[(ns, label, value)].Count) is { } required
                ? [.. required.Values.Select(value => (ns, required.Key, value))]
                : [(ns, "", "")];
        _entries[key] = new IndexedSelector(selector, labels);
        Array.ForEach(labels, label => _byLabel.Add(label, key));
    }

    public void Remove(TKey key)
    {
        if (_entries.Remove(key, out IndexedSelector? entry))
        {
            Array.ForEach(entry.Labels, label => _byLabel.Remove(label, key));
        }
    }

    /// <summary>The keys of the selectors that match an object in a namespace.</summary>
    public IReadOnlyList<TKey> Find(string ns, Dictionary<string, string>? labels)
    {
        if (_entries.Count == 0)
        {
            return [];
        }

        List<TKey> found = [];
        Collect("", "");
        foreach ((string label, string value) in labels ?? [])
        {
            Collect(label, value);
        }

        found.RemoveAll(key => !LabelSelectors.MatchAll(_entries[key].Selector, labels));
        return found;

        void Collect(string label, string value)
        {
            found.AddRange(_byLabel[("", label, value)]);
            if (ns.Length > 0)
            {
                found.AddRange(_byLabel[(ns, label, value)]);
            }
        }
    }

    private sealed record IndexedSelector(IReadOnlyList<LabelRequirement> Selector, (string, string, string)[] Labels);
}
