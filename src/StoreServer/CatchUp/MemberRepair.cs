using Keelson.Base.Seams;
using Keelson.Raft;
using Keelson.Raft.Messages;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Log;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// Takes a member from found damage to a whole state: it looks for a sound member, hands over its leadership, stops,
/// and fetches that member's state. Its owner calls <see cref="Step"/> at each heartbeat, on a thread that may block.
/// </summary>
/// <remarks>
/// Until a sound member responds, the damaged one keeps running. Checksums keep it from serving a wrong value, and the
/// cluster may need its vote and its log. For the same reason it runs again if no state arrives.
/// </remarks>
internal sealed class MemberRepair(MemberEngineOptions options, IClock clock, StoreDamageException damage) : IDisposable
{
    /// <summary>Election timeouts for which a response to a probe counts.</summary>
    private const int FreshTimeouts = 3;

    /// <summary>
    /// Election timeouts without a piece after which the store is opened again, and for which it runs.
    /// </summary>
    private const int PatienceTimeouts = 15;

    /// <summary>Heartbeats for which a stopped member listens for the leader before it asks anybody.</summary>
    private const int ListeningHeartbeats = 2;

    private readonly StateSourceProbes _members =
        new(options.Replica.Self, clock, FreshTimeouts * options.Replica.ElectionMilliseconds, options.Send);

    private volatile RepairFetch? _fetch;
    private LogOutline? _log;
    private long? _yieldedMilliseconds;
    private long _pausedUntil;
    private long _hopeMilliseconds = clock.MonotonicMilliseconds;

    public StoreDamageException Damage => damage;

    /// <summary>
    /// Whether no member can send a state, and so many have said that they are damaged that no healthy majority exists.
    /// Silence proves nothing: this member may be the one that is cut off.
    /// </summary>
    public bool IsHopeless { get; private set; }

    /// <summary>Whether the cluster has had the CORRUPT alarm since the repair became hopeless.</summary>
    public bool HasSeenAlarm { get; set; }

    /// <summary>Whether most members are sound without this one.</summary>
    public bool IsDispensable => 2 * _members.Sound.Length > options.Repair!.ListOthers().Count + 1;

    private long Now => clock.MonotonicMilliseconds;

    private long ElectionMilliseconds => options.Replica.ElectionMilliseconds;

    /// <summary>Handles a message of consensus. Any thread.</summary>
    public void Take(Message message) => _fetch?.Take(message);

    /// <summary>Handles a message of a transfer; false if it is for the engine. Any thread that may block.</summary>
    public bool TryTake(StateMessage message)
    {
        bool isRequest = message.Kind == StateMessageKind.Request;
        if (StateSourceProbes.IsProbe(message) && isRequest)
        {
            options.Send(StateSourceProbes.Refuse(message));
        }
        else if (StateSourceProbes.IsProbe(message))
        {
            _members.Take(message);
        }
        else if (!isRequest && _fetch is { } fetch)
        {
            fetch.Take(message);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Called when the engine has ended, or could not be opened.</summary>
    /// <param name="log">What the member has written to its log.</param>
    public void Stopped(LogOutline log)
    {
        _log = log;
        _yieldedMilliseconds = null;
        IsHopeless = false;
        _pausedUntil = Now + (ListeningHeartbeats * options.Replica.HeartbeatMilliseconds);
        if (options.Repair!.IsWornOut())
        {
            // A small state would arrive from the first member that responds, before the others have shown that the
            // cluster can do without this disk.
            _pausedUntil = Now + (FreshTimeouts * ElectionMilliseconds);
        }
    }

    /// <summary>Called when the damaged store runs again.</summary>
    public void Reopened() => _pausedUntil = Now + (PatienceTimeouts * ElectionMilliseconds);

    /// <param name="running">Null unless the engine runs.</param>
    /// <exception cref="DiskException">The disk failed.</exception>
    public RepairStep Step(Replica? running)
    {
        _members.Probe(options.Repair!.ListOthers());
        return running is null ? Fetch() : Prepare(running);
    }

    public void Dispose()
    {
        _fetch?.Dispose();
        _fetch = null;
    }

    private RepairStep Prepare(Replica replica)
    {
        bool? hasMajority = _members.AreMajorityOf(replica.Status.Configuration);
        bool hasSource = _members.Sound.Length > 0;
        if (hasSource || hasMajority != false)
        {
            _hopeMilliseconds = Now;
        }

        IsHopeless = Now - _hopeMilliseconds > FreshTimeouts * ElectionMilliseconds;

        // Without its log, a member needs a state that has all of it, which only a working cluster is sure to reach.
        bool mayStop = SplitDisk.IsOfLog(damage.File) ? hasMajority == true : hasSource;
        if (!mayStop || Now < _pausedUntil)
        {
            _yieldedMilliseconds = null;
            return RepairStep.Wait;
        }

        if (_yieldedMilliseconds is null)
        {
            _yieldedMilliseconds = Now;
            replica.YieldLeadership();
        }

        // Until the successor is elected, it may need this member's vote.
        bool isFollower = replica.Status is { Role: RaftRole.Follower, Leader.Value: not 0 };
        return isFollower || Now - _yieldedMilliseconds >= ElectionMilliseconds ? RepairStep.Stop : RepairStep.Wait;
    }

    private RepairStep Fetch()
    {
        RepairFetch fetch = _fetch ??= BeginFetch();
        if (!fetch.IsComplete && fetch.IdleMilliseconds < PatienceTimeouts * ElectionMilliseconds)
        {
            fetch.Continue(Now < _pausedUntil ? [] : _members.Sound);
            return RepairStep.Wait;
        }

        RepairStep next = fetch.Finish() ? RepairStep.Finish : fetch.HasEndOfLog ? RepairStep.Reopen : RepairStep.Wait;
        Dispose();
        return next;
    }

    private RepairFetch BeginFetch()
    {
        EngineDependencies dependencies = options.Open();
        try
        {
            return new RepairFetch(dependencies, options, damage, _log!);
        }
        catch
        {
            (dependencies.Disk as IDisposable)?.Dispose();
            throw;
        }
    }
}
