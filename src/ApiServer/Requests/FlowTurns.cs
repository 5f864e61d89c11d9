namespace Keelson.ApiServer.Requests;

/// <summary>
/// Limits how many threads work for one flow at a time, so that other flows find a free processor. Each such slot is
/// called a turn. Work is done in steps, one per turn: the start of a request, a page of a list, a piece of a watch's
/// events. So a flow pays for the bytes and the watches that it asks for. A turn is never held while waiting for the
/// store, a webhook or the client.
/// </summary>
/// <param name="threads">How many turns there are.</param>
internal sealed class FlowTurns(int threads)
{
    /// <summary>For requests that are not limited.</summary>
    public static readonly FlowTurns Unlimited = new(int.MaxValue);

    private readonly Lock _lock = new();

    /// <summary>Both queues have at most one entry for each request of the flow.</summary>
    private Queue<TaskCompletionSource<FlowTurn>>? _steps;

    private Queue<TaskCompletionSource<FlowTurn>>? _events;
    private bool _areEventsNext;
    private int _taken;

    /// <summary>Several steps wait for a turn.</summary>
    public bool IsContended => (_steps?.Count ?? 0) + (_events?.Count ?? 0) > 1;

    /// <summary>The caller must not await anything before it disposes of the turn.</summary>
    public ValueTask<FlowTurn> TakeAsync() => TakeAsync(ref _steps);

    /// <summary>
    /// The same for a watch's events, which alternate with the flow's other steps. The proxies of all nodes are one
    /// flow: behind their thousands of watches, a request would hold its seat for seconds.
    /// </summary>
    public ValueTask<FlowTurn> TakeForEventsAsync() => TakeAsync(ref _events);

    /// <summary>Runs a step in a turn, which ends when the step first has to wait.</summary>
    public async ValueTask<TResult> RunAsync<TState, TResult>(TState state, Func<TState, ValueTask<TResult>> step)
    {
        ValueTask<TResult> running;
        using (await TakeAsync())
        {
            running = step(state);
        }

        return await running;
    }

    /// <summary>The code after the await runs in a turn, which ends when that code next has to wait.</summary>
    public TurnAwaiter ResumeAsync() => new(this);

    public void Release()
    {
        TaskCompletionSource<FlowTurn>? next = null;
        lock (_lock)
        {
            bool areEvents = _events?.Count > 0 && (_areEventsNext || _steps is not { Count: > 0 });
            _areEventsNext = !areEvents;
            if ((areEvents ? _events : _steps)?.TryDequeue(out next) != true)
            {
                _taken--;
            }
        }

        next?.SetResult(new FlowTurn(this));
    }

    private ValueTask<FlowTurn> TakeAsync(ref Queue<TaskCompletionSource<FlowTurn>>? waiting)
    {
        if (threads == int.MaxValue)
        {
            return default;
        }

        lock (_lock)
        {
            if (_taken < threads)
            {
                _taken++;
                return new(new FlowTurn(this));
            }

            var next = new TaskCompletionSource<FlowTurn>(TaskCreationOptions.RunContinuationsAsynchronously);
            (waiting ??= new()).Enqueue(next);
            return new(next.Task);
        }
    }
}
