using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.CatchUp;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// Receives a snapshot, piece by piece, when the leader's log no longer has the entries that this member needs. The
/// running store continues meanwhile. If possible, the received part is kept when a connection breaks, the leader
/// changes or the sender starts a newer snapshot.
/// </summary>
internal sealed class StateReceiver : IDisposable
{
    /// <summary>
    /// The cause of a rejection, a full disk for example, rarely disappears quickly, so the next attempt waits longer.
    /// </summary>
    private const int RetriesAfterRefusal = 6;

    /// <summary>The interval of progress reports: gigabytes take minutes.</summary>
    private const long ProgressMilliseconds = 10_000;

    private readonly Lock _lock = new();
    private readonly Lock _building = new();
    private readonly IStateTarget _target;
    private readonly EngineDependencies _dependencies;
    private readonly StateReceiverOptions _options;
    private StateBuild? _build;
    private RootRecord? _own;
    private StatePosition _position;
    private bool _hasBegun;
    private MemberId _source;
    private ulong _transfer;
    private long _number;
    private long _requestedMilliseconds;
    private long _reportedMilliseconds;
    private bool _wasRefused;
    private bool _isBusy;
    private bool _isClosed;

    public StateReceiver(IStateTarget target, EngineDependencies dependencies, StateReceiverOptions options)
    {
        _target = target;
        _dependencies = dependencies;
        _options = options;
    }

    /// <summary>Whether this member needs a snapshot, because no log reaches back to the end of its own.</summary>
    public bool IsReceiving
    {
        get
        {
            lock (_lock)
            {
                return _hasBegun;
            }
        }
    }

    /// <summary>
    /// Called for each snapshot message of the leader: starts a transfer, or requests a missing piece again. On the
    /// commit loop; returns immediately.
    /// </summary>
    public void Want(MemberId leader)
    {
        StateMessage request;
        lock (_lock)
        {
            if (_isBusy || _isClosed || IsWaitingLocked(leader))
            {
                return;
            }

            if (!_hasBegun)
            {
                _hasBegun = true;
                RootRecord? held = _target.HoldRoot();
                _own = _options.TrustsOwnState() ? held : null;
                _position = _own is null ? StatePosition.Start : StatePosition.Of(_own);
            }

            if (_transfer == 0 || leader != _source)
            {
                _source = leader;
                _transfer = _dependencies.Random.Next() | 1;
                _number = 0;
            }

            request = RequestLocked();
        }

        _options.Send(request);
    }

    /// <summary>
    /// Ends a transfer that is not needed any more: another leader's log had the missing entries. The store then
    /// deletes old files again. It has no effect while a piece is being added, and will be called again. On the commit
    /// loop.
    /// </summary>
    public void Cancel()
    {
        lock (_lock)
        {
            if (!_hasBegun || _isBusy || _isClosed)
            {
                return;
            }

            // No other thread uses the build: pieces are added only while the busy flag is set.
            _build?.Dispose();
            (_build, _own) = (null, null);
            _target.ReleaseRoot();
            _hasBegun = false;
            _transfer = 0;
        }
    }

    /// <summary>Makes the next <see cref="Want"/> ask for a newer snapshot. What was received is kept.</summary>
    public void BeginAgain()
    {
        lock (_lock)
        {
            if (!_isBusy)
            {
                _transfer = 0;
            }
        }
    }

    /// <summary>Handles a response, and writes to the disk while doing so.</summary>
    public void Take(StateMessage message)
    {
        StateMessage? next = null;
        lock (_lock)
        {
            if (_isBusy || _isClosed || message.Transfer != _transfer || message.From != _source
                || message.Number != _number)
            {
                return;
            }

            if (message.Kind != StateMessageKind.Piece)
            {
                _transfer = 0;
                return;
            }

            _isBusy = true;
            _number++;
            // Request the next piece now, so that it travels while this one is added.
            next = IsLast(message.Piece.Span) ? null : RequestLocked();
        }

        if (next is not null)
        {
            _options.Send(next);
        }

        try
        {
            Add(message.Piece.Span);
        }
        catch (DiskException exception)
        {
            _options.Failed(exception);
        }
    }

    /// <summary>Discards the received state unless it is complete.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
        }

        lock (_building)
        {
            _build?.Dispose();
            _build = null;
        }
    }

    private static bool IsLast(ReadOnlySpan<byte> piece) =>
        piece.Length > StatePieceLayout.KindOffset
        && piece[StatePieceLayout.KindOffset] == (byte)StatePieceKind.End;

    private void Add(ReadOnlySpan<byte> piece)
    {
        RootRecord? result = null;
        string? error = null;
        long bytes = 0;
        StatePosition position = StatePosition.Start;
        lock (_building)
        {
            if (_isClosed)
            {
                return;
            }

            error = TryAdd(piece);
            if (error is null)
            {
                position = _build!.Position;
                bytes = _build.ReceivedBytes;
                result = _build.Result;
            }
            else
            {
                _build?.Dispose();
                // Do not resume from this member's own state: it may be the cause of the error.
                (_build, _own) = (null, null);
            }
        }

        lock (_lock)
        {
            _isBusy = false;
            _position = position;
            if (error is not null)
            {
                _transfer = 0;
            }

            _wasRefused = error is not null;
            _isClosed |= result is not null;
        }

        if (error is not null)
        {
            _options.Refused(error);
        }
        else if (result is not null)
        {
            _options.Completed(result);
        }
        else
        {
            ReportProgress(bytes, position.BatchRevision);
        }
    }

    private void ReportProgress(long bytes, Revision revision)
    {
        long now = _dependencies.Clock.MonotonicMilliseconds;
        if (now - _reportedMilliseconds >= ProgressMilliseconds)
        {
            _reportedMilliseconds = now;
            _options.Progressed(bytes, revision);
        }
    }

    private string? TryAdd(ReadOnlySpan<byte> piece)
    {
        try
        {
            _build ??= _target.ReceiveState(_own);
            _build.Finishing ??= KeepSender;
            return _build.Add(piece);
        }
        catch (StoreDamageException damage)
        {
            // This member's own state is damaged, so everything is requested.
            return damage.Message;
        }
    }

    /// <summary>Asks for the last piece again, since only a sender that hears requests keeps its log for us.</summary>
    private string? KeepSender()
    {
        StateMessage request;
        lock (_lock)
        {
            if (_isClosed)
            {
                return "this member is stopping";
            }

            if (IsWaitingLocked(_source))
            {
                return null;
            }

            request = RequestLocked() with { Number = _number - 1 };
        }

        _options.Send(request);
        return null;
    }

    private bool IsWaitingLocked(MemberId leader)
    {
        long waited = _dependencies.Clock.MonotonicMilliseconds - _requestedMilliseconds;
        return _wasRefused
            ? waited < RetriesAfterRefusal * _options.RetryMilliseconds
            : _transfer != 0 && leader == _source && waited < _options.RetryMilliseconds;
    }

    private StateMessage RequestLocked()
    {
        _wasRefused = false;
        _requestedMilliseconds = _dependencies.Clock.MonotonicMilliseconds;
        return new StateMessage
        {
            Kind = StateMessageKind.Request,
            From = _options.Self,
            To = _source,
            Transfer = _transfer,
            Number = _number,
            Held = _number == 0 ? _position : StatePosition.Start,
        };
    }
}
