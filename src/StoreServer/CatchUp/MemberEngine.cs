using Keelson.Base.Seams;
using Keelson.Raft.Log;
using Keelson.Store;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// Holds a member's engine, which is replaced when the member installs a received snapshot. Callers must get the
/// current engine from here for each request. During a replacement, requests fail as if the member had been stopped.
/// </summary>
internal sealed class MemberEngine : IMemberEngine, IAsyncDisposable
{
    /// <summary>Election timeouts after which a missing piece is requested again: 5 s with etcd's defaults.</summary>
    private const int RetryElectionTimeouts = 5;

    private readonly Lock _lock = new();
    private readonly MemberEngineOptions _options;
    private volatile EngineSession _session;
    private Task _installing = Task.CompletedTask;
    private bool _isClosed;

    /// <summary>Opens the directory.</summary>
    /// <exception cref="StoreDamageException">Data that was durable is damaged.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public MemberEngine(MemberEngineOptions options)
    {
        _options = options;
        _session = Begin(options.Open());
    }

    public StoreEngine Engine => _session.Engine;

    public Replica Replica => _session.Order.Replica;

    /// <summary>Whether a received snapshot is being installed.</summary>
    public bool IsInstalling => !Volatile.Read(ref _installing).IsCompleted;

    /// <summary>Handles a state transfer message, on a thread that may block on the disk.</summary>
    public void Receive(StateMessage message)
    {
        EngineSession session = _session;
        if (message.Kind == StateMessageKind.Request)
        {
            session.Sender.Take(message);
        }
        else
        {
            session.Receiver.Take(message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task installing;
        lock (_lock)
        {
            _isClosed = true;
            installing = _installing;
        }

        await installing;
        await CloseAsync(_session);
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

    private EngineSession Begin(EngineDependencies dependencies)
    {
        var session = new EngineSession();
        ReplicaOptions replica = _options.Replica;
        var ordering = new ReplicaOrdering(replica with
        {
            // The engine's threads start before its session is the current one; what they publish until then is
            // repeated.
            Published = state =>
            {
                if (_session == session)
                {
                    replica.Published(state);
                }
            },
            Behind = leader => session.Receiver?.Want(leader),
            CaughtUp = () => session.Receiver?.Cancel(),
            LogNeededAfter = () => session.Sender?.ReleaseIfIdle(),
        });
        StoreEngine engine = StoreEngine.Open(_options.Store, dependencies with { Ordering = ordering });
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
        return session;
    }

    /// <summary>
    /// Runs on another thread than the one that delivered the last piece, because it closes what that thread uses.
    /// </summary>
    private void BeginInstall(EngineSession session, RootRecord state)
    {
        lock (_lock)
        {
            if (!_isClosed)
            {
                _installing = Task.Run(() => InstallAsync(session, state));
            }
        }
    }

    private async Task InstallAsync(EngineSession session, RootRecord state)
    {
        try
        {
            session.Sender.Dispose();
            session.Receiver.Dispose();
            Store.Log.HardStateRecord promised = await session.Engine.StopForReplacementAsync();
            EngineDependencies dependencies = _options.Open();
            if (session.Order.MayBeReplacedBy(new EntryId(state.State.AppliedIndex, state.State.AppliedTerm)))
            {
                StateInstallation.Run(
                    dependencies.Disk, state, promised, _options.Store.LogSegmentBytes, dependencies.Random.Next());
            }

            _session = Begin(dependencies);
            _options.Replica.Published(_session.Engine.State);
            _options.Installed(_session.Engine.State);
        }
        catch (Exception exception)
        {
            // After a failure halfway the node must stop; its next start finds either the old state or the new one.
            _options.Store.Failed(exception);
        }
    }

    private sealed class EngineSession
    {
        public StoreEngine Engine { get; set; } = null!;

        public ReplicaOrder Order { get; set; } = null!;

        public StateSender Sender { get; set; } = null!;

        public StateReceiver Receiver { get; set; } = null!;
    }
}
