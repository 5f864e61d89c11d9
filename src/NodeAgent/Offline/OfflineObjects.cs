using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Network;
using Keelson.Objects.NodeV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Offline;

/// <summary>What the masters have told an autonomous node last, in memory and in one file.</summary>
internal sealed class OfflineObjects
{
    /// <summary>Changes that come together are written together.</summary>
    private static readonly TimeSpan BatchTime = TimeSpan.FromSeconds(1);

    /// <summary>How old the objects of other nodes may be on the disk.</summary>
    private static readonly TimeSpan OthersPeriod = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();

    /// <summary>Is taken before <see cref="_lock"/>, so that no older state overwrites a newer one.</summary>
    private readonly Lock _fileLock = new();

    private readonly Dictionary<string, Dictionary<ObjectKey, KubernetesObject>> _lists = [];
    private readonly Dictionary<string, KubernetesObject?> _reads = [];

    /// <summary>The lists that an informer of this process has asked for.</summary>
    private readonly HashSet<string> _usedLists = [];

    private readonly string _path;
    private readonly string _node;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SteadyClock _clock;
    private readonly WakeSignal _signal;
    private (byte[] Whole, byte[] Urgent) _written = ([], []);
    private bool _isErased;

    /// <summary>Reads the file. A node that cannot use it goes on as one that has stored nothing.</summary>
    public OfflineObjects(string path, string node, MasterContact contact, TimeProvider time, ILogger logger)
    {
        (_path, _node, _time, _logger, Contact) = (path, node, time, logger, contact);
        _clock = new SteadyClock(time);
        _signal = new WakeSignal(time, _clock);
        LocalPods = new LocalPods(node, () => contact.IsOffline);
        LocalPods.Changed += _ => _signal.Set();
        contact.Changed += LocalPods.FollowContact;
        try
        {
            Load();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or FormatException)
        {
            logger.StoredObjectsIgnored(path, exception.Message);
        }
    }

    public MasterContact Contact { get; }

    public LocalPods LocalPods { get; }

    /// <summary>Whether the node knows which pods it has, so that it can start without a master.</summary>
    public bool HasPods => Locked(() => _lists.ContainsKey(StorageRules.KeyOfOwnPods(_node)));

    /// <summary>The labels that the node had last; null if it has stored none.</summary>
    public IReadOnlyDictionary<string, string>? NodeLabels => Locked(() => _lists.Values
        .Select(list => list.GetValueOrDefault(new ObjectKey("", _node))).OfType<Node>()
        .FirstOrDefault()?.Metadata.Labels);

    /// <summary>Deletes a file of stored objects, with what an interrupted write has left.</summary>
    /// <exception cref="IOException">The file stays.</exception>
    public static void Delete(string path)
    {
        foreach (string name in Array.FindAll([path + DurableFiles.UnfinishedSuffix, path], File.Exists))
        {
            File.Delete(name);
            DurableFiles.SyncName(name);
        }
    }

    /// <summary>The objects are shared. Null if the node has never had this list.</summary>
    public IReadOnlyList<KubernetesObject>? FindList(string key) => Locked<IReadOnlyList<KubernetesObject>?>(() =>
    {
        _usedLists.Add(key);
        return _lists.TryGetValue(key, out Dictionary<ObjectKey, KubernetesObject>? list) ? [.. list.Values] : null;
    });

    /// <param name="undecodable">These objects keep their last good state, as in an informer's cache.</param>
    public void SetList(string key, IEnumerable<KubernetesObject> items, IEnumerable<ObjectKey> undecodable)
    {
        lock (_lock)
        {
            Dictionary<ObjectKey, KubernetesObject> before = _lists.GetValueOrDefault(key) ?? [];
            _lists[key] = items.Concat(undecodable.Select(before.GetValueOrDefault).OfType<KubernetesObject>())
                .ToDictionary(ObjectKey.Of);
            _usedLists.Add(key);
        }

        _signal.Set();
    }

    public void Apply(string key, WatchEvent<KubernetesObject> change)
    {
        lock (_lock)
        {
            if (change.Type == WatchEventType.Bookmark || !_lists.TryGetValue(key, out var list))
            {
                return;
            }

            list.Remove(ObjectKey.Of(change.Object), out KubernetesObject? before);
            if (change.Type != WatchEventType.Deleted)
            {
                list[ObjectKey.Of(change.Object)] = change.Object;
            }

            if (!StorageRules.IsUrgent(change.Object, _node) && !StorageRules.IsUrgent(before ?? change.Object, _node))
            {
                return;
            }
        }

        _signal.Set();
    }

    /// <returns>The object is shared, and null if it did not exist.</returns>
    public (bool IsKnown, KubernetesObject? Found) FindRead(string key) =>
        Locked(() => (_reads.TryGetValue(key, out KubernetesObject? found), found));

    /// <param name="found">Null if there is no such object.</param>
    public void SetRead(string key, KubernetesObject? found)
    {
        // The caller may change its object.
        KubernetesObject? copy = found is null ? null : StorageRules.Copy(found, version: "");
        lock (_lock)
        {
            _reads[key] = copy;
        }

        _signal.Set();
    }

    /// <summary>Keeps the file up to date, and writes it a last time when it is cancelled.</summary>
    /// <param name="client">Stores what it reads.</param>
    public async Task RunAsync(ApiClient client, CancellationToken cancellation)
    {
        DateTimeOffset othersDue = _clock.Now + OthersPeriod;
        try
        {
            while (true)
            {
                await Task.Delay(BatchTime, _time, cancellation);
                bool isDue = _clock.Now >= othersDue;
                if (isDue)
                {
                    othersDue = _clock.Now + OthersPeriod;
                    Locked(() => _lists.Keys.Except(_usedLists).ToList().TrueForAll(_lists.Remove));
                }

                bool isSaved = TrySave(withOthers: isDue);
                await ReadRuntimeClassesAsync(client, cancellation);
                await _signal.WaitAsync(
                    isSaved ? othersDue : _clock.Now + RetryDelays.AfterLastingFailure, cancellation);
            }
        }
        finally
        {
            TrySave(withOthers: true);
        }
    }

    /// <summary>Afterwards, no boot starts a pod that the node knows to be deleted or finished.</summary>
    /// <exception cref="IOException">The file can be neither replaced nor deleted.</exception>
    public void SaveBeforeRelease()
    {
        lock (_fileLock)
        {
            if (!TrySave(withOthers: false))
            {
                // A deletion works on a full disk too. Starting no pods is better than running one twice.
                Delete(_path);
                _written = ([], []);
            }
        }
    }

    /// <summary>Deletes the file, and never writes it again.</summary>
    /// <exception cref="IOException">The file stays.</exception>
    public void Erase()
    {
        lock (_fileLock)
        {
            _isErased = true;
            Delete(_path);
        }
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
        {
            return read();
        }
    }

    private void Load()
    {
        if (!File.Exists(_path))
        {
            return;
        }

        byte[] content = File.ReadAllBytes(_path);
        var state = StoredState.Parse(content, _node);
        _written = (content, StorageRules.Trim(StorageRules.UrgentPartOf(state, _node), _node).ToBytes(_node));
        foreach ((string key, IReadOnlyList<KubernetesObject> items) in state.Lists)
        {
            _lists[key] = items.DistinctBy(ObjectKey.Of).ToDictionary(ObjectKey.Of);
        }

        state.Reads.ToList().ForEach(read => _reads[read.Key] = read.Value);
    }

    private Pod[] ListOwnPods() =>
        [.. (_lists.GetValueOrDefault(StorageRules.KeyOfOwnPods(_node)) ?? []).Values.OfType<Pod>()];

    /// <summary>Also forgets the reads that no pod needs any more.</summary>
    private StoredState TakeState()
    {
        lock (_lock)
        {
            HashSet<string> needed = StorageRules.NeededBy(ListOwnPods(), _reads);
            _reads.Keys.Except(needed).ToList().ForEach(key => _reads.Remove(key));
            return new StoredState(
                _lists.ToDictionary(
                    static list => list.Key,
                    IReadOnlyList<KubernetesObject> (list) =>
                        [.. list.Value.Values.Select(item => item is Pod pod ? LocalPods.Correct(pod) : item)]),
                new Dictionary<string, KubernetesObject?>(_reads));
        }
    }

    /// <param name="withOthers">Whether a change that concerns only other nodes is a reason to write.</param>
    private bool TrySave(bool withOthers)
    {
        lock (_fileLock)
        {
            StoredState state = TakeState();
            byte[] urgent = StorageRules.Trim(StorageRules.UrgentPartOf(state, _node), _node).ToBytes(_node);
            try
            {
                if (!_isErased && (withOthers || !urgent.SequenceEqual(_written.Urgent)))
                {
                    byte[] whole = StorageRules.Trim(state, _node).ToBytes(_node);
                    if (!whole.SequenceEqual(_written.Whole))
                    {
                        DurableFiles.Replace(_path, whole, UnixFileMode.UserRead | UnixFileMode.UserWrite);
                    }

                    _written = (whole, urgent);
                }

                _logger.Recovered(nameof(NodeLogMessages.ObjectsNotStored));
                return true;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                _logger.ObjectsNotStored(exception.Message);
                return false;
            }
        }
    }

    /// <summary>A worker that adopts a running pod reads all that a restart needs, except its RuntimeClass.</summary>
    private async Task ReadRuntimeClassesAsync(ApiClient client, CancellationToken cancellation)
    {
        foreach (string name in Locked(ListOwnPods).Where(static pod => pod.Status.Phase == "Running")
            .Select(static pod => pod.Spec.RuntimeClassName ?? "").Distinct().Where(name =>
                name.Length > 0 && !FindRead(StorageRules.KeyOf(RuntimeClass.Definition, "", name)!).IsKnown))
        {
            // The next round tries again, and the heartbeat logs why requests fail.
            await client.FindAsync<RuntimeClass>("", name, cancellation).IgnoreFailure();
        }
    }
}
