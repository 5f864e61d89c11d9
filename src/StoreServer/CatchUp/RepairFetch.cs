using Keelson.Base.Identity;
using Keelson.Raft.Messages;
using Keelson.Store;
using Keelson.Store.CatchUp;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Repair;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// Fetches a state for a member whose store is closed because of damage. Any sound member will do, even without a
/// leader: all that it has applied is committed, and what this member has acknowledged beyond that stays in its log.
/// Messages may arrive on any thread.
/// </summary>
internal sealed class RepairFetch : IDisposable
{
    /// <summary>Election timeouts without a piece after which another member is asked.</summary>
    private const int SourceTimeouts = 5;

    /// <summary>
    /// A leader that lasts for this many election timeouts has a majority without the stopped member.
    /// </summary>
    private const int QuorumTimeouts = 3;

    private readonly Lock _taking = new();
    private readonly EngineDependencies _dependencies;
    private readonly MemberEngineOptions _options;
    private readonly DamagedStore _store;
    private readonly SurvivingLog _log;
    private readonly StateReceiver _receiver;
    private volatile RootRecord? _result;
    private volatile Heard? _leader;
    private MemberId _source;
    private long _chosenMilliseconds;
    private long _pieceMilliseconds;
    private bool _isClosed;

    /// <param name="dependencies">Their disk is closed with this object.</param>
    public RepairFetch(
        EngineDependencies dependencies, MemberEngineOptions options, StoreDamageException damage, LogOutline log)
    {
        _dependencies = dependencies;
        _options = options;
        _pieceMilliseconds = Now;
        _log = new SurvivingLog(dependencies.Disk, log);
        if (!_log.HasEnd)
        {
            // A start might take what is left for the whole log.
            DamageNote.Write(dependencies.Disk, new(log.Segments[^1].Name, 0, "the end of the log", "other bytes"));
        }

        long proofMilliseconds = Now + (QuorumTimeouts * ElectionMilliseconds);
        _store = new DamagedStore(dependencies.Disk, options.Store, damage)
        {
            IsDispensable = () => Leader.Value != 0 && _leader!.Milliseconds >= proofMilliseconds,
        };
        _receiver = new StateReceiver(_store, dependencies, new StateReceiverOptions
        {
            Self = options.Replica.Self,
            Send = options.Send,
            Completed = state => _result = state,
            Refused = options.Refused,
            Progressed = options.Progressed,
            Failed = options.Store.Failed,
            RetryMilliseconds = 2 * ElectionMilliseconds,
        });
    }

    public bool IsComplete => _result is not null;

    /// <summary>How long no piece has come.</summary>
    public long IdleMilliseconds => Now - Volatile.Read(ref _pieceMilliseconds);

    /// <inheritdoc cref="SurvivingLog.HasEnd"/>
    public bool HasEndOfLog => _log.HasEnd;

    private long Now => _dependencies.Clock.MonotonicMilliseconds;

    private long ElectionMilliseconds => _options.Replica.ElectionMilliseconds;

    private MemberId Leader =>
        _leader is { } heard && Now - heard.Milliseconds < ElectionMilliseconds ? heard.Member : default;

    public void Take(Message message)
    {
        if (message.Kind == MessageKind.Heartbeat)
        {
            _leader = new Heard(message.From, Now);
        }
    }

    /// <summary>Handles a response, and uses the disk while doing so.</summary>
    public void Take(StateMessage message)
    {
        lock (_taking)
        {
            if (_isClosed)
            {
                return;
            }

            StoreState? announced = FindAnnounced(message.Piece.Span);
            if (announced is not null && !Fits(announced))
            {
                return;
            }

            _receiver.Take(message);
            if (message.Kind == StateMessageKind.Piece && announced is null)
            {
                Volatile.Write(ref _pieceMilliseconds, Now);
            }
        }
    }

    /// <summary>Begins the transfer, or repeats a request that was lost.</summary>
    public void Continue(MemberId[] sound)
    {
        // A source that sends is too busy for probes, since both use one connection.
        long quiet = Math.Min(IdleMilliseconds, Now - _chosenMilliseconds);
        int timeouts = sound.Contains(_source) ? SourceTimeouts : 1;
        if (sound.Length > 0 && (_source.Value == 0 || quiet >= timeouts * ElectionMilliseconds))
        {
            _source = Choose(sound);
            _chosenMilliseconds = Now;
            _receiver.BeginAgain();
        }

        if (_source.Value != 0)
        {
            _receiver.Want(_source);
        }
    }

    /// <summary>Ends the transfer, and returns whether its state has taken the place of the damaged one.</summary>
    public bool Finish()
    {
        Close();
        if (_result is { } state && _store.TryInstall(state, _log, _dependencies.Random.Next()))
        {
            return true;
        }

        _store.Discard();
        return false;
    }

    public void Dispose()
    {
        Close();
        _store.Dispose();
        (_dependencies.Disk as IDisposable)?.Dispose();
    }

    private static StoreState? FindAnnounced(ReadOnlySpan<byte> piece) =>
        piece.Length == StatePieceLayout.HeaderBytes + RootLayout.MetadataBytes
            && piece[StatePieceLayout.KindOffset] == (byte)StatePieceKind.Begin
            ? StateMetadata.Read(piece[StatePieceLayout.HeaderBytes..])
            : null;

    private bool Fits(StoreState state) =>
        state.AppliedIndex.Value > 0 && _log.Fit(state.AppliedIndex, state.AppliedTerm) != LogFit.Gap;

    /// <summary>
    /// The leader comes first, since a source keeps the log after the state that it sends. Then all take turns.
    /// </summary>
    private MemberId Choose(MemberId[] sound) => _source.Value == 0 && sound.Contains(Leader)
        ? Leader
        : sound.FirstOrDefault(member => member.Value > _source.Value, sound[0]);

    private void Close()
    {
        lock (_taking)
        {
            _isClosed = true;
            _receiver.Dispose();
        }
    }

    private sealed record Heard(MemberId Member, long Milliseconds);
}
