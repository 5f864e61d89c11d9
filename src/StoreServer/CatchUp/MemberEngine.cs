using Keelson.Base.Seams;
using Keelson.Raft.Log;
using Keelson.Raft.Messages;
using Keelson.Store;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Repair;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// Holds a member's engine, which is replaced when the member installs a received snapshot or repairs itself. Callers
/// must get the current engine from here for each request. During a replacement, requests fail as if the member had
/// been stopped.
/// </summary>
internal sealed partial class MemberEngine : IMemberEngine, IAsyncDisposable
{
    /// <summary>Election timeouts after which a missing piece is requested again: 5 s with etcd's defaults.</summary>
    private const int RetryElectionTimeouts = 5;

    private readonly Lock _lock = new();
    private readonly MemberEngineOptions _options;

    /// <summary>The engine that takes part in the cluster; null while a repair has stopped it.</summary>
    private volatile EngineSession? _session;

    /// <summary>
    /// The engine that callers get. A stopped one stays until its successor has applied as much, so that nobody sees
    /// the member go back in time. Null until a member that started with damage is repaired.
    /// </summary>
    private volatile EngineSession? _served;

    private Task _installing = Task.CompletedTask;
    private volatile bool _isClosed;

    /// <summary>Opens the directory. With damage that others can repair, see <see cref="IsServing"/>.</summary>
    /// <exception cref="StoreDamageException">Data that was durable is damaged.</exception>
    /// <exception cref="LostLogException">The log of a member of a cluster is damaged.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public MemberEngine(MemberEngineOptions options)
    {
        _options = options;
        OpenOrRepair();
    }

    /// <exception cref="StoreException">Stopped: the member has not served since its start.</exception>
    public StoreEngine Engine => Served.Engine;

    /// <inheritdoc cref="Engine"/>
    public Replica Replica => Served.Order.Replica;

    /// <summary>The replica that other members talk to; null while there is none.</summary>
    public Replica? Running => _session?.Order.Replica;

    /// <summary>False from the stop for a repair until the member has caught up with what it had served.</summary>
    public bool IsServing => _session is { Engine.Failure: null } session && session == _served;

    /// <summary>Whether a received snapshot is being installed.</summary>
    public bool IsInstalling => !Volatile.Read(ref _installing).IsCompleted;

    private EngineSession Served => _served ?? throw new StoreException(StoreError.Stopped);

    public void Receive(Message message)
    {
        _repair?.Take(message);
        Running?.Receive(message);
    }

    /// <summary>Handles a state transfer message, on a thread that may block on the disk.</summary>
    public void Receive(StateMessage message)
    {
        if (_repair?.TryTake(message) == true || _session is not { } session)
        {
            return;
        }

        if (message.Kind != StateMessageKind.Request)
        {
            session.Receiver.Take(message);
        }
        else if (session.Order.Replica.IsOutvoted)
        {
            _options.Send(StateSourceProbes.Refuse(message));
        }
        else
        {
            session.Sender.Take(message);
        }
    }

    /// <summary>Runs <see cref="RevisionBump"/> for a member without others that serves nobody yet.</summary>
    public async Task BumpRevisionAsync(long amount)
    {
        await CloseAsync(_session!);
        EngineDependencies dependencies = _options.Open();
        using (dependencies.Disk as IDisposable)
        {
            RevisionBump.Run(dependencies.Disk, _options.Store, amount, dependencies.Random);
        }

        Begin(_options.Open());
    }

    public async ValueTask DisposeAsync()
    {
        Task replacing;
        lock (_lock)
        {
            _isClosed = true;
            replacing = Task.WhenAll(_installing, _repairing);
        }

        await replacing;
        if (_session is { } session)
        {
            await CloseAsync(session);
        }
    }

    private static async Task CloseAsync(EngineSession session)
    {
        if (session.Receiver.IsReceiving)
        {
            // The requests in flight could be completed only from the snapshot, which has not arrived yet.
            session.Engine.SkipDrain();
        }

        session.Sender.Dispose();
        session.Receiver.Dispose();
        await session.Engine.DisposeAsync();
    }

    private void Begin(EngineDependencies dependencies)
    {
        var session = new EngineSession();
        ReplicaOptions replica = _options.Replica;
        var ordering = new ReplicaOrdering(replica with
        {
            // Members may have joined the forced cluster since the start.
            ForcesNewCluster = replica.ForcesNewCluster && _served is null,
            Published = state => Publish(session, state),
            Behind = leader => session.Receiver?.Want(leader),
            CaughtUp = () => session.Receiver?.Cancel(),
            LogNeededAfter = () => session.Sender?.ReleaseIfIdle(),
        });
        StoreEngine engine = StoreEngine.Open(WithRepairs(session), dependencies with { Ordering = ordering });
        session.Engine = engine;
        session.Order = ordering.Order;
        session.Sender = new StateSender(engine, dependencies.Clock, _options.Send)
        {
            CannotRead = session.Order.Replica.YieldLeadership,
        };
        session.Receiver = new StateReceiver(engine, dependencies, new StateReceiverOptions
        {
            Self = replica.Self,
            TrustsOwnState = () => !session.Order.Replica.IsOutvoted,
            Send = _options.Send,
            Completed = state => BeginInstall(session, state),
            Refused = _options.Refused,
            Progressed = _options.Progressed,
            Failed = _options.Store.Failed,
            RetryMilliseconds = RetryElectionTimeouts * replica.ElectionTicks * replica.HeartbeatMilliseconds,
        });

        // The engine's threads have run before its session was the current one, so what they told is repeated.
        _session = session;
        Publish(session, engine.State);
        if (engine.Damage.First is { } damage)
        {
            BeginRepair(damage);
        }
    }

    private void Publish(EngineSession session, StoreState state)
    {
        if (_session != session)
        {
            return;
        }

        if (_served == session || _served is null || state.AppliedIndex >= _served.Engine.State.AppliedIndex)
        {
            _served = session;
            _options.Replica.Published(state);
        }
    }

    /// <summary>
    /// Runs on another thread than the one that delivered the last piece, because it closes what that thread uses.
    /// </summary>
    private void BeginInstall(EngineSession session, RootRecord state)
    {
        lock (_lock)
        {
            if (!_isClosed && _repairing.IsCompleted)
            {
                _installing = Task.Run(() => InstallAsync(session, state));
            }
        }
    }

    private async Task InstallAsync(EngineSession session, RootRecord state)
    {
        try
        {
            Store.Log.HardStateRecord promised = await StopAsync(session);
            if (session.Order.MayBeReplacedBy(new EntryId(state.State.AppliedIndex, state.State.AppliedTerm)))
            {
                EngineDependencies dependencies = _options.Open();
                using var disk = dependencies.Disk as IDisposable;
                StateInstallation.Run(
                    dependencies.Disk, state, promised, _options.Store.LogSegmentBytes, dependencies.Random.Next());
            }

            OpenOrRepair();
            _options.Installed(_session?.Engine.State ?? state.State);
        }
        catch (Exception exception)
        {
            // After a failure halfway the node must stop; its next start finds either the old state or the new one.
            _options.Store.Failed(exception);
        }
    }

    private Task<Store.Log.HardStateRecord> StopAsync(EngineSession session)
    {
        _session = null;
        session.Sender.Dispose();
        session.Receiver.Dispose();
        return session.Engine.StopForReplacementAsync();
    }

    private sealed class EngineSession
    {
        public StoreEngine Engine { get; set; } = null!;

        public ReplicaOrder Order { get; set; } = null!;

        public StateSender Sender { get; set; } = null!;

        public StateReceiver Receiver { get; set; } = null!;
    }
}
