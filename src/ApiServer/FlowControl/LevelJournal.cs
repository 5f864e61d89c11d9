namespace Keelson.ApiServer.FlowControl;

/// <summary>The open requests of a priority level, and what became of the others. Not thread-safe.</summary>
internal sealed class LevelJournal
{
    /// <summary>In the order of their arrival, which is also their order in each queue.</summary>
    private readonly LinkedList<FlowRequest> _open = new();

    private long _dispatched;
    private long _rejected;
    private long _timedOut;
    private long _cancelled;

    public bool IsIdle => _open.Count == 0;

    public void Add(LinkedListNode<FlowRequest> request)
    {
        _open.AddLast(request);
        if (request.ValueRef.Claim is not { State: ClaimState.Waiting })
        {
            Settle(request, request.ValueRef.Arrived, isCancelled: false);
        }
    }

    /// <summary>For a request that may start, or was refused.</summary>
    /// <param name="isCancelled">The request's client has disconnected.</param>
    public void Settle(LinkedListNode<FlowRequest> request, DateTimeOffset now, bool isCancelled)
    {
        ClaimState state = request.ValueRef.Claim?.State ?? ClaimState.Seated;
        if (state == ClaimState.Seated)
        {
            request.ValueRef.Started = now;
            _dispatched++;
            return;
        }

        Remove(request);
        _rejected++;
        if (state == ClaimState.Abandoned)
        {
            (isCancelled ? ref _cancelled : ref _timedOut)++;
        }
    }

    /// <summary>Does nothing if the request was removed before.</summary>
    public static void Remove(LinkedListNode<FlowRequest> request) => request.List?.Remove(request);

    public LevelSnapshot Snapshot(string name, bool hasQueues, bool isQuiescing) =>
        new(name, hasQueues, isQuiescing, [.. _open])
        {
            Dispatched = _dispatched,
            Rejected = _rejected,
            TimedOut = _timedOut,
            Cancelled = _cancelled,
        };
}
