using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// A value for each of some scopes. Finding those that an event concerns takes a few lookups, however many scopes there
/// are. Not thread-safe.
/// </summary>
internal sealed class ScopeMap<T>(SelectorIndex index)
    where T : class
{
    private readonly Dictionary<string, T> _byKey = [];
    private readonly Dictionary<string, T> _byNode = [];
    private readonly Dictionary<string, T> _byView = [];
    private readonly List<T> _found = [];
    private Func<StoredObject, StoredObject>? _view;

    public IEnumerable<T> Values => _byKey.Values.Concat(_byNode.Values).Concat(_byView.Values);

    public T? Find(WatchScope scope) => TableOf(scope).GetValueOrDefault(scope.Value);

    public void Add(WatchScope scope, T value)
    {
        _view ??= scope.View;
        TableOf(scope).Add(scope.Value, value);
    }

    public void Remove(WatchScope scope) => TableOf(scope).Remove(scope.Value);

    /// <summary>
    /// The values of the scopes that have the object before or after an event; valid until the next call.
    /// </summary>
    public List<T> ConcernedBy(StoreEvent storeEvent)
    {
        _found.Clear();
        ReadOnlySpan<char> key = storeEvent.KeyText;
        for (; key.Length >= index.Prefix.Length; key = key[..(key[..^1].LastIndexOf('/') + 1)])
        {
            Take(_byKey, key);
        }

        if (_byNode.Count > 0)
        {
            TakeNodes(storeEvent);
        }

        if (_byView.Count > 0 && storeEvent.Changes(index.Kind, _view!))
        {
            _found.AddRange(_byView.Values);
        }

        return _found;
    }

    private void TakeNodes(StoreEvent storeEvent)
    {
        if (index.NodesOf(storeEvent) is not var (before, after))
        {
            _found.AddRange(_byNode.Values);
            return;
        }

        Take(_byNode, before);
        if (after != before)
        {
            Take(_byNode, after);
        }
    }

    private void Take(Dictionary<string, T> table, ReadOnlySpan<char> name)
    {
        if (table.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out T? value))
        {
            _found.Add(value);
        }
    }

    private Dictionary<string, T> TableOf(WatchScope scope) =>
        scope.IsNode ? _byNode : scope.View is null ? _byKey : _byView;
}
