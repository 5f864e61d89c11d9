using System.Runtime.CompilerServices;
using Keelson.Base.Identity;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.Simulation.ControlPlane;

/// <summary>
/// What the API server needs of a store, in memory: the store itself has simulations of its own. It keeps all history,
/// and no lease expires.
/// </summary>
internal sealed class MemoryStore : IKeyValueStore
{
    private readonly SortedDictionary<byte[], List<StoredValue>> _keys = new(Comparer<byte[]>.Create(
        static (one, other) => one.AsSpan().SequenceCompareTo(other)));

    private readonly List<WatchEvent> _events = [];
    private readonly List<Waiter<bool>> _watchers = [];
    private long _revision = 1;
    private long _lease;

    /// <summary>Called with each change, before anybody else learns of it.</summary>
    public Action<WatchEvent> OnChange { get; set; } = static _ => { };

    /// <summary>What happens to a watch's replies on their way.</summary>
    public Func<WatchCommand, IAsyncEnumerable<WatchReply>, CancellationToken, IAsyncEnumerable<WatchReply>> Deliver
    {
        get;
        set;
    } = static (_, replies, _) => replies;

    private AnswerHeader Header => new(default, default, new Revision(_revision), default);

    public ValueTask<RpcResult<RangeReply>> RangeAsync(RangeCommand command, CancellationToken cancellationToken) =>
        new(Read(command));

    public ValueTask<RpcResult<TxnReply>> TxnAsync(TxnCommand command, CancellationToken cancellationToken)
    {
        bool holds = command.Compares.All(compare => compare.Target == Compare.Types.CompareTarget.Mod
            ? Last(compare.Keys.Key)?.ModRevision.Value.CompareTo(compare.Number) is null or 0
                && (Last(compare.Keys.Key) is not null || compare.Number == 0)
            : throw new NotSupportedException($"comparison of {compare.Target}"));
        IReadOnlyList<TxnOperation> chosen = holds ? command.Success : command.Failure;
        bool writes = chosen.Any(static operation => operation is not TxnOperation.Range);
        long before = _revision;
        _revision += writes ? 1 : 0;
        var events = new List<WatchEvent>();
        TxnOutcome[] outcomes = [.. chosen.Select(operation => Execute(operation, events))];
        if (events.Count == 0)
        {
            _revision = before;
        }

        Notify(events);
        return new(new TxnReply(Header, holds, outcomes));
    }

    public IAsyncEnumerable<WatchReply> WatchAsync(WatchCommand command, CancellationToken cancellationToken) =>
        Deliver(command, FollowAsync(command, cancellationToken), cancellationToken);

    public ValueTask<RpcResult<LeaseReply>> LeaseGrantAsync(
        LeaseId lease, long ttlSeconds, CancellationToken cancellationToken) =>
        new(new LeaseReply(Header, new LeaseId(++_lease), ttlSeconds));

    public ValueTask<RpcResult<PutReply>> PutAsync(PutCommand command, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<RpcResult<DeleteRangeReply>> DeleteRangeAsync(
        DeleteRangeCommand command, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<RpcStatus> CompactAsync(Revision revision, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<RpcStatus> LeaseRevokeAsync(LeaseId lease, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<RpcResult<LeaseReply>> LeaseKeepAliveAsync(LeaseId lease, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public ValueTask<RpcResult<LeaseReply>> LeaseTimeToLiveAsync(
        LeaseId lease, bool withKeys, CancellationToken cancellationToken) => throw new NotSupportedException();

    public ValueTask<RpcResult<LeaseListReply>> LeaseLeasesAsync(CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    private static bool Contains(KeyBounds keys, ReadOnlySpan<byte> key) =>
        keys.RangeEnd.IsEmpty
            ? key.SequenceEqual(keys.Key.Span)
            : key.SequenceCompareTo(keys.Key.Span) >= 0
                && (keys.RangeEnd.Span is [0] || key.SequenceCompareTo(keys.RangeEnd.Span) < 0);

    private async IAsyncEnumerable<WatchReply> FollowAsync(
        WatchCommand command, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        long next = command.Start.Value > 0 ? command.Start.Value : _revision + 1;
        int read = _events.FindIndex(candidate => candidate.Current.ModRevision.Value >= next);
        if (read < 0)
        {
            read = _events.Count;
        }

        yield return new WatchReply(Header, []);
        while (true)
        {
            while (read < _events.Count)
            {
                // A revision's events arrive together.
                Revision revision = _events[read].Current.ModRevision;
                WatchEvent[] batch =
                    [.. _events.Skip(read).TakeWhile(candidate => candidate.Current.ModRevision == revision)];
                read += batch.Length;
                yield return new WatchReply(
                    Header with { Revision = revision },
                    [.. batch.Where(candidate => Contains(command.Keys, candidate.Current.Key.Span))]);
            }

            var news = new Waiter<bool>();
            _watchers.Add(news);
            await news.WaitAsync(cancellationToken);
        }
    }

    private StoredValue? Last(ReadOnlyMemory<byte> key) =>
        _keys.TryGetValue(key.ToArray(), out List<StoredValue>? versions) && versions[^1].Version > 0
            ? versions[^1]
            : null;

    private RangeReply Read(RangeCommand command)
    {
        long revision = command.Revision.Value > 0 ? command.Revision.Value : _revision;
        IEnumerable<List<StoredValue>> known = !command.Keys.RangeEnd.IsEmpty
            ? _keys.Where(pair => Contains(command.Keys, pair.Key)).Select(static pair => pair.Value)
            : _keys.TryGetValue(command.Keys.Key.ToArray(), out List<StoredValue>? one) ? [one] : [];
        StoredValue[] found =
        [
            .. known.Select(versions => versions.FindLast(version => version.ModRevision.Value <= revision))
                .OfType<StoredValue>().Where(static version => version.Version > 0),
        ];
        StoredValue[] chosen = command.CountOnly ? []
            : command.Limit > 0 ? [.. found.Take((int)command.Limit)]
            : found;
        return new RangeReply(Header, chosen, chosen.Length < found.Length && !command.CountOnly, found.Length);
    }

    private TxnOutcome Execute(TxnOperation operation, List<WatchEvent> events)
    {
        switch (operation)
        {
            case TxnOperation.Range range:
                return new TxnOutcome.Range(Read(range.Query));
            case TxnOperation.Put { Command: var put }:
                events.Add(Change(put.Key, put.Value));
                return new TxnOutcome.Put(new PutReply(Header, null));
            case TxnOperation.DeleteRange { Command.Keys.Key: var key } when Last(key) is not null:
                events.Add(Change(key, null));
                return new TxnOutcome.DeleteRange(new DeleteRangeReply(Header, 1, []));
            case TxnOperation.DeleteRange:
                return new TxnOutcome.DeleteRange(new DeleteRangeReply(Header, 0, []));
            default:
                throw new NotSupportedException($"{operation}");
        }
    }

    private WatchEvent Change(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte>? value)
    {
        StoredValue? before = Last(key);
        var next = new StoredValue
        {
            Key = key.ToArray(),
            Value = value?.ToArray() ?? [],
            CreateRevision = before?.CreateRevision ?? new Revision(_revision),
            ModRevision = new Revision(_revision),
            Version = value is null ? 0 : (before?.Version ?? 0) + 1,
        };
        if (!_keys.TryGetValue(key.ToArray(), out List<StoredValue>? versions))
        {
            _keys[key.ToArray()] = versions = [];
        }

        versions.Add(next);
        return new WatchEvent(value is null, next, before);
    }

    private void Notify(List<WatchEvent> events)
    {
        _events.AddRange(events);
        events.ForEach(OnChange);
        Waiter<bool>[] watchers = events.Count > 0 ? [.. _watchers] : [];
        if (events.Count > 0)
        {
            _watchers.Clear();
        }

        Array.ForEach(watchers, static watcher => watcher.TrySetResult(true));
    }
}
