using System.Threading.Tasks.Sources;
using Keelson.Base.Codec;
using Keelson.Store.Mvcc;

namespace Keelson.Store.Host.Proposals;

/// <summary>
/// A request in the engine, and the task that its caller awaits. Pooled: the caller owns it from
/// <see cref="ProposalPool.Rent"/> until it has awaited the result, which returns it to the pool.
/// </summary>
internal sealed class Proposal(ProposalPool pool) : IValueTaskSource<RequestOutcome>, IThreadPoolWorkItem
{
    private const int Pending = 0;
    private const int Answered = 1;
    private const int Abandoned = 2;

    /// <summary>Added to the state at each use, so that a late operation on an earlier use has no effect.</summary>
    private const int Use = 4;

    private ManualResetValueTaskSourceCore<RequestOutcome> _source;
    private ProposalTimeout _timeout;
    private long _seenMilliseconds;
    private volatile bool _isBeingAnswered;
    private int _state = Answered;

    public RequestKind Kind { get; private set; }

    /// <summary>The same as <c>Kind</c>, or for a conditional request the kind of the request inside it.</summary>
    public RequestKind Operation { get; private set; }

    /// <summary>The caller's memory; it must not change until the outcome is known.</summary>
    public ReadOnlyMemory<byte> Request { get; private set; }

    /// <summary>Receives the response; null to discard it.</summary>
    public ProtoBuffer? Response { get; private set; }

    public ContinuesOn ContinuesOn { get; private set; }

    /// <summary>Whether the caller continues on a thread other than the one that completes it.</summary>
    public bool HasThread => ContinuesOn is ContinuesOn.OwnThread or ContinuesOn.WaitingThread;

    /// <summary>Whether the caller has neither a timeout nor a way to cancel.</summary>
    public bool WaitsForever =>
        _timeout is { Milliseconds: ProposalTimeout.Forever, Cancellation.CanBeCanceled: false };

    /// <summary>Set when the request is applied, reported when its batch is published.</summary>
    public RequestOutcome Outcome { get; set; }

    /// <summary>The proposal's index in the pool's list of all proposals.</summary>
    public int Slot { get; set; }

    /// <summary>The caller timed out or was cancelled, so the request's memory must not be read any more.</summary>
    public bool IsAbandoned => StatusOf(Volatile.Read(ref _state)) == Abandoned;

    public ValueTask<RequestOutcome> Task => new(this, _source.Version);

    /// <param name="response">Where the response goes.</param>
    /// <param name="continuesOn">Where the caller continues.</param>
    /// <param name="timeout">How long the caller waits.</param>
    public void Begin(
        RequestKind kind,
        ReadOnlyMemory<byte> request,
        ProtoBuffer? response,
        ContinuesOn continuesOn,
        ProposalTimeout timeout)
    {
        Kind = kind;
        Operation = ConditionalRequest.KindOf(kind, request.Span);
        Request = request;
        Response = response;
        Outcome = default;
        _source.Reset();
        _source.RunContinuationsAsynchronously = continuesOn == ContinuesOn.OwnThread;
        ContinuesOn = continuesOn;
        _timeout = timeout;
        _seenMilliseconds = long.MaxValue;
        _isBeingAnswered = false;
        Volatile.Write(ref _state, unchecked(_state - StatusOf(_state) + Use));
    }

    /// <summary>
    /// The request is applied, and only reading for its response takes time: the caller does not time out any more.
    /// </summary>
    public void BeginResponse() => _isBeingAnswered = true;

    public void Complete()
    {
        if (TryEnd(Volatile.Read(ref _state), Answered))
        {
            _source.SetResult(Outcome);
        }
    }

    /// <summary>Completes the call and runs the caller's continuation on this thread.</summary>
    public void Execute()
    {
        if (TryEnd(Volatile.Read(ref _state), Answered))
        {
            // Only after TryEnd: had a timeout or cancellation won the race, the caller's code would run on its thread.
            _source.RunContinuationsAsynchronously = false;
            _source.SetResult(Outcome);
        }
    }

    public void Fail(Exception exception)
    {
        if (TryEnd(Volatile.Read(ref _state), Answered))
        {
            _source.SetException(exception);
        }
    }

    /// <summary>
    /// Completes a caller that timed out or was cancelled; false if it should wait longer. The proposal is not returned
    /// to the pool, because its batch may still refer to it.
    /// </summary>
    public bool TryAbandon(long nowMilliseconds)
    {
        int state = Volatile.Read(ref _state);
        if (StatusOf(state) != Pending)
        {
            return false;
        }

        // The start of the wait is the first sweep that saw it: never too early, and requests need not read the clock.
        _seenMilliseconds = Math.Min(_seenMilliseconds, nowMilliseconds);
        bool isCanceled = _timeout.Cancellation.IsCancellationRequested;
        bool isLate = nowMilliseconds - _seenMilliseconds >= _timeout.Milliseconds && !_isBeingAnswered;
        if (!(isCanceled || isLate) || !TryEnd(state, Abandoned))
        {
            return false;
        }

        _source.RunContinuationsAsynchronously = ContinuesOn != ContinuesOn.WaitingThread;
        _source.SetResult(new RequestOutcome(isCanceled ? StoreError.Canceled : StoreError.TimedOut, default, default));
        return true;
    }

    public RequestOutcome GetResult(short token)
    {
        try
        {
            return _source.GetResult(token);
        }
        finally
        {
            Release();
        }
    }

    private void Release()
    {
        if (!IsAbandoned)
        {
            Request = default;
            Response = null;
            pool.Return(this);
        }
    }

    public ValueTaskSourceStatus GetStatus(short token) => _source.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    private static int StatusOf(int state) => state & (Use - 1);

    private bool TryEnd(int state, int status) =>
        StatusOf(state) == Pending && Interlocked.CompareExchange(ref _state, state + status, state) == state;
}
