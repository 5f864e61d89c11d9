using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;

namespace Keelson.StoreServer.CatchUp;

/// <summary>
/// Sends this member's state to a member that needs compacted log entries, one piece per request. It serves one member
/// at a time; the others retry. Any thread.
/// </summary>
/// <param name="send">Sends a message to its receiver.</param>
internal sealed class StateSender(StoreEngine engine, IClock clock, Action<StateMessage> send) : IDisposable
{
    /// <summary>A receiver that sends no request for this long has finished or is gone.</summary>
    public const long IdleMilliseconds = 30_000;

    /// <summary>
    /// A receiver that sends no request for this long yields to another one, which the quorum may need. It can continue
    /// later.
    /// </summary>
    public const long YieldMilliseconds = 3000;

    private readonly Lock _lock = new();
    private StateSource? _source;
    private StateMessage? _last;
    private long _requestedMilliseconds;
    private long _neededAfter = long.MaxValue;
    private bool _isClosed;

    /// <summary>Called when this member cannot read its state, and so cannot send it to any member.</summary>
    public Action CannotRead { get; init; } = static () => { };

    /// <summary>Handles a request for a piece, and reads the disk while doing so.</summary>
    /// <exception cref="StoreDamageException">The state is damaged.</exception>
    /// <exception cref="DiskException">The disk failed.</exception>
    public void Take(StateMessage request)
    {
        StateMessage? response;
        lock (_lock)
        {
            // Once closed, start no transfer: nothing would release it.
            response = _isClosed ? null : Read(request);
        }

        if (response is not null)
        {
            send(response);
        }
    }

    /// <summary>
    /// Releases a snapshot that is no longer requested. Returns the entry after which the log is needed for the current
    /// receiver, or null without one. Any thread; does not block.
    /// </summary>
    public LogIndex? ReleaseIfIdle()
    {
        long neededAfter = Volatile.Read(ref _neededAfter);
        if (neededAfter == long.MaxValue)
        {
            return null;
        }

        if (SinceRequestMilliseconds > IdleMilliseconds && _lock.TryEnter())
        {
            End();
            _lock.Exit();
        }

        return new LogIndex(neededAfter);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
            End();
        }
    }

    private long SinceRequestMilliseconds => clock.MonotonicMilliseconds - Volatile.Read(ref _requestedMilliseconds);

    private StateMessage? Read(StateMessage request)
    {
        try
        {
            return Respond(request);
        }
        catch (Exception exception) when (exception is StoreDamageException or DiskException)
        {
            CannotRead();
            engine.Damage.Report(exception);
            throw;
        }
    }

    private StateMessage? Respond(StateMessage request)
    {
        if (_last is null || _last.Transfer != request.Transfer || _last.To != request.From)
        {
            if (request.Number != 0)
            {
                return GoneTo(request);
            }

            if (_source is not null && _last?.To != request.From && SinceRequestMilliseconds < YieldMilliseconds)
            {
                return null;
            }

            return Begin(request);
        }

        Volatile.Write(ref _requestedMilliseconds, clock.MonotonicMilliseconds);
        return request.Number == _last.Number ? _last
            : request.Number == _last.Number + 1 ? Next(request)
            : GoneTo(request);
    }

    private StateMessage? Begin(StateMessage request)
    {
        End();
        Volatile.Write(ref _requestedMilliseconds, clock.MonotonicMilliseconds);
        try
        {
            _source = engine.SendState(request.Held);
        }
        catch (StoreException)
        {
            return null;
        }

        Volatile.Write(ref _neededAfter, _source.State.AppliedIndex.Value);
        return Next(request);
    }

    private StateMessage? Next(StateMessage request)
    {
        try
        {
            if (_source?.Next() is { } piece)
            {
                // A repeated request gets the same piece, because the source only moves forward.
                return _last = Respond(request, StateMessageKind.Piece) with { Piece = piece.ToArray() };
            }

            return null;
        }
        catch (StoreException)
        {
            // The snapshot expired. The next transfer continues from the position reached.
            End();
            return GoneTo(request);
        }
    }

    private static StateMessage GoneTo(StateMessage request) => Respond(request, StateMessageKind.Gone);

    private static StateMessage Respond(StateMessage request, StateMessageKind kind) => new()
    {
        Kind = kind,
        From = request.To,
        To = request.From,
        Transfer = request.Transfer,
        Number = request.Number,
    };

    private void End()
    {
        _source?.Dispose();
        _source = null;
        _last = null;
        Volatile.Write(ref _neededAfter, long.MaxValue);
    }
}
