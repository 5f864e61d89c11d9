using Keelson.Base.Identity;
using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Notifies waiting clients of changes. It reads nothing while there are none.</summary>
internal sealed class WaitHub(V2Store keys) : IDisposable
{
    /// <summary>A safety limit: each waiter needs a connection or a stream, whose limits are lower.</summary>
    private const int WaitersMax = 100_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, HashSet<V2Waiter>> _waiters = [];
    private readonly SemaphoreSlim _signal = new(0);
    private TreeRoot _settings;
    private LogIndex _usersChanged;
    private long _seen;

    public int Count { get; private set; }

    /// <summary>A state was published. On the apply loop.</summary>
    public void Follow(StoreState state)
    {
        if (_settings != state.Settings)
        {
            _settings = state.Settings;
            Wake();
        }

        if (_usersChanged != state.AuthIndex)
        {
            _usersChanged = state.AuthIndex;
            EndAll();
        }
    }

    /// <summary>Ends all waits, so that their clients send them again: they may have lost their permission.</summary>
    private void EndAll()
    {
        lock (_lock)
        {
            Each(_waiters.Values, static waiter => waiter.End());
        }
    }

    /// <summary>Registers a client; null when there are too many. <see cref="Close"/> must follow.</summary>
    /// <param name="range">What the client waits for.</param>
    /// <param name="first">The index of the first change; 0 for the next one.</param>
    /// <param name="index">The tree's index now.</param>
    /// <exception cref="StoreException">Stopped.</exception>
    public V2Waiter? Open(WaitRange range, long first, out long index)
    {
        lock (_lock)
        {
            index = keys.Read(static (_, tree) => tree.Head.Index);
            if (Count == WaitersMax)
            {
                return null;
            }

            if (Count++ == 0)
            {
                _seen = index;
            }

            var waiter = new V2Waiter(range, first == 0 ? index + 1 : first, _seen);
            if (!_waiters.TryGetValue(range.Path, out HashSet<V2Waiter>? samePath))
            {
                _waiters.Add(range.Path, samePath = new(ReferenceEqualityComparer.Instance));
            }

            samePath.Add(waiter);
            return waiter;
        }
    }

    public void Close(V2Waiter waiter)
    {
        lock (_lock)
        {
            HashSet<V2Waiter> samePath = _waiters[waiter.Range.Path];
            samePath.Remove(waiter);
            Count--;
            if (samePath.Count == 0)
            {
                _waiters.Remove(waiter.Range.Path);
            }
        }
    }

    /// <summary>Runs until the node stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (true)
        {
            await _signal.WaitAsync(stopping);
            Poll();
        }
    }

    public void Dispose() => _signal.Dispose();

    private void Wake()
    {
        if (_signal.CurrentCount == 0)
        {
            _signal.Release();
        }
    }

    private void Poll()
    {
        long seen;
        lock (_lock)
        {
            seen = _seen;
            if (Count == 0)
            {
                return;
            }
        }

        try
        {
            while (keys.Read((settings, tree) => ReadNext(settings, tree, seen)) is { } change)
            {
                seen = change.Index;
                Notify(change);
            }
        }
        catch (StoreException)
        {
            // A snapshot from another member is being installed; its state is published afterwards.
        }
    }

    private static V2Event? ReadNext(ISettings settings, V2Tree tree, long seen) => seen < tree.Head.Index
        ? V2EventLog.Read(settings, tree, Math.Max(seen + 1, V2EventLog.FirstOf(tree.Head)))
        : null;

    private void Notify(V2Event change)
    {
        lock (_lock)
        {
            if (change.Index > _seen + 1)
            {
                // This member was disconnected for longer than changes are kept.
                Each(_waiters.Values, static waiter => waiter.End());
            }

            _seen = change.Index;
            Each(WaitersOf(change), waiter => waiter.Notify(change));
        }
    }

    private static void Each(IEnumerable<HashSet<V2Waiter>> groups, Action<V2Waiter> act)
    {
        foreach (V2Waiter waiter in groups.SelectMany(static waiters => waiters))
        {
            act(waiter);
        }
    }

    /// <summary>The waiters at the changed node or above it; for a removed directory also those below it.</summary>
    private IEnumerable<HashSet<V2Waiter>> WaitersOf(V2Event change)
    {
        string path = change.Node.Path;
        if (change.HasRemoved && change.Node.IsDirectory)
        {
            foreach ((string waitedPath, HashSet<V2Waiter> waiters) in _waiters)
            {
                if (V2NodePath.IsBelow(waitedPath, path))
                {
                    yield return waiters;
                }
            }
        }

        string above = V2NodePath.Root;
        foreach (string name in V2NodePath.NamesOf(path).Prepend(""))
        {
            if (name.Length != 0)
            {
                above = V2NodePath.Join(above, name);
            }

            if (_waiters.TryGetValue(above, out HashSet<V2Waiter>? waiters))
            {
                yield return waiters;
            }
        }
    }
}
