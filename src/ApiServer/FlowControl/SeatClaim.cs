namespace Keelson.ApiServer.FlowControl;

/// <summary>One request in the <see cref="SeatTable"/>.</summary>
internal sealed class SeatClaim(RequestFlow flow)
{
    public RequestFlow Flow => flow;

    public ClaimState State { get; set; }

    /// <summary>The claim's node in the flow's queue, while it waits.</summary>
    public LinkedListNode<SeatClaim>? QueueNode { get; set; }

    /// <summary>Completes when a request that had to wait gets its seat.</summary>
    public TaskCompletionSource? Seated { get; set; }

    /// <summary>For a refused request: the estimated time until its flow's queue is empty.</summary>
    public int RetryAfterSeconds { get; set; }
}
