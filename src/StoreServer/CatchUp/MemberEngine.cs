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
/// <remarks>
/// While the member is serving or beyond repair, any thread may begin an installation or a repair. From then on only
/// that work changes the <see cref="Stage"/>, until an engine runs again. A failure or the close ends every stage.
/// </remarks>
internal sealed partial class MemberEngine : IMemberEngine, IAsyncDisposable
{
    /// <summary>Election timeouts after which a missing piece is requested again: 5 s with etcd's defaults.</summary>
    private const int RetryElectionTimeouts = 5;

    private readonly Lock _lock = new();
    private readonly MemberEngineOptions _options;

    private volatile MemberStage _stage = MemberStage.Opening;
    private volatile EngineSession? _session;

    /// <summary>
    /// The engine that callers get. A stopped one stays until its successor has applied as much, so that nobody sees
    /// the member go back in time. Null until a member that started with damage is repaired.
    /// </summary>
    private volatile EngineSession? _served;

    /// <summary>The latest installation or repair. It begins when the one before it has ended.</summary>
    private volatile Task _work = Task.CompletedTask;

    /// <summary>Opens the directory. With damage that others can repair, see <see cref="IsServing"/>.</summary>
    /// <exception cref="StoreDamageException">Data that was durable is damaged.</exception>
    /// <exception cref="LostLogException">The log of a member of a cluster is damaged.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public MemberEngine(MemberEngineOptions options)
    {
        _options = options;
        OpenOrRepair();
    }

    public MemberStage Stage => _stage;

    /// <summary>The engine that takes part in the cluster; null while the store is closed for a new state.</summary>
    public EngineSession? Session => _session;

    /// <exception cref="StoreException">Stopped: the member has not served since its start.</exception>
    public StoreEngine Engine => Served.Engine;

    /// <inheritdoc cref="Engine"/>
    public Replica Replica => Served.Order.Replica;

    /// <summary>The replica that other members talk to; null while there is none.</summary>
    public Replica? Running => _session?.Order.Replica;

    /// <summary>False from the stop for a repair until the member has caught up with what it had served.</summary>
    public bool IsServing => _session is { Engine.Failure: null } session && session == _served;

    /// <summary>Whether a received snapshot is being installed.</summary>
    public bool IsInstalling => _stage == MemberStage.Installing;

    private bool IsIdle => _stage is MemberStage.Serving or MemberStage.BeyondRepair;

    private bool HasEnded => _stage is MemberStage.Failed or MemberStage.Closed;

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
        await _work;
        if (!TryEnter(MemberStage.Opening))
        {
            throw new StoreException(StoreError.Stopped);
        }

        await CloseAsync(_session!);
        _session = null;
        UseDirectory(opened => RevisionBump.Run(opened.Disk, _options.Store, amount, opened.Random));
        OpenOrRepair();
    }

    public async ValueTask DisposeAsync()
    {
        TryEnter(MemberStage.Closed);
        await _work;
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

    private static Task<Store.Log.HardStateRecord> StopAsync(EngineSession session)
    {
        session.Sender.Dispose();
        session.Receiver.Dispose();
        return session.Engine.StopForReplacementAsync();
    }

    /// <summary>False if the member has failed or was closed meanwhile. Any other surprise is a bug.</summary>
    private bool TryEnter(MemberStage next)
    {
        lock (_lock)
        {
            if (HasEnded && next != MemberStage.Closed)
            {
                return false;
            }

            Invariant.Require(_stage.MayLeadTo(next), $"the stage {_stage} may lead to {next}");
            Invariant.Require(next is not (MemberStage.Serving or MemberStage.Damaged) || _session is not null);
            _stage = next;
            if (next is MemberStage.Installing or MemberStage.Fetching or MemberStage.Reopening)
            {
                _session = null;
            }

            return true;
        }
    }

    /// <summary>The work runs on another thread, because it closes what the calling one uses.</summary>
    private void BeginWork(MemberStage stage, Func<Task> work)
    {
        lock (_lock)
        {
            if (TryEnter(stage))
            {
                Task previous = _work;
                _work = _options.Run(() => WorkAsync(previous, work));
            }
        }
    }

    private async Task WorkAsync(Task previous, Func<Task> work)
    {
        try
        {
            await previous;
            await work();
        }
        catch (Exception exception)
        {
            // After a failure halfway the node must stop; its next start finds either the old state or the new one.
            Fail(exception);
        }
    }

    private void Fail(Exception exception)
    {
        TryEnter(MemberStage.Failed);
        _options.Store.Failed(exception);
    }

    private void UseDirectory(Action<EngineDependencies> use)
    {
        Invariant.Require(_session is null);
        EngineDependencies dependencies = _options.Open();
        using var disk = dependencies.Disk as IDisposable;
        use(dependencies);
    }

    /// <summary>Opens an engine, which then runs in the given stage.</summary>
    private void Begin(EngineDependencies dependencies, MemberStage stage)
    {
        Invariant.Require(_session is null);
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
            Failed = Fail,
            RetryMilliseconds = RetryElectionTimeouts * replica.ElectionTicks * replica.HeartbeatMilliseconds,
        });

        lock (_lock)
        {
            _session = session;
            if (_stage != stage)
            {
                TryEnter(stage);
            }
        }

        // The engine's threads have run before its session was the current one, so what they told is repeated.
        Publish(session, engine.State);
        BeginPendingWork(session);
    }

    /// <summary>Acts on what the engine has reported while other work was under way.</summary>
    private void BeginPendingWork(EngineSession session)
    {
        if (session.Engine.Damage.First is { } damage)
        {
            BeginRepair(session, damage);
        }

        if (session.Received is { } state)
        {
            BeginInstall(session, state);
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

    private void BeginInstall(EngineSession session, RootRecord state)
    {
        lock (_lock)
        {
            session.Received = state;
            if (IsIdle && _session == session)
            {
                BeginWork(MemberStage.Installing, () => InstallAsync(session, state));
            }
        }
    }

    private async Task InstallAsync(EngineSession session, RootRecord state)
    {
        Store.Log.HardStateRecord promised = await StopAsync(session);
        var last = new EntryId(state.State.AppliedIndex, state.State.AppliedTerm);
        if (_stage != MemberStage.Failed && session.Order.MayBeReplacedBy(last))
        {
            KeepIfOutvoted(session);
            UseDirectory(opened => StateInstallation.Run(
                opened.Disk, state, promised, _options.Store.LogSegmentBytes, opened.Random.Next()));
        }

        if (!HasEnded)
        {
            OpenOrRepair();
            _options.Installed(_session?.Engine.State ?? state.State);
        }
    }

    private void KeepIfOutvoted(EngineSession stopped)
    {
        if (stopped.Order.Replica.IsOutvoted)
        {
            UseDirectory(opened => _options.KeepOutvoted(opened.Disk));
        }
    }
}
