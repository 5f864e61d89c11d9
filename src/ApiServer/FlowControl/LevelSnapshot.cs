namespace Keelson.ApiServer.FlowControl;

/// <summary>A copy of a <see cref="LevelJournal"/>, so that no request waits while a dump is formatted.</summary>
/// <param name="IsQuiescing">The level was deleted, and finishes its requests.</param>
/// <param name="Requests">In the order of their arrival.</param>
internal sealed record LevelSnapshot(string Name, bool HasQueues, bool IsQuiescing, FlowRequest[] Requests)
{
    public long Dispatched { get; init; }

    /// <summary>Includes the requests that timed out or were cancelled in a queue.</summary>
    public long Rejected { get; init; }

    public long TimedOut { get; init; }

    public long Cancelled { get; init; }

    /// <summary>Each flow that has requests is a queue. They are numbered by their oldest requests.</summary>
    public IEnumerable<(int Index, FlowRequest[] Requests)> Queues => Requests.Where(IsInQueue)
        .GroupBy(static request => request.Claim!.Flow, static (_, requests) => requests.ToArray()).Index();

    /// <summary>Requests may still wait at a level whose queues were just taken away.</summary>
    public bool IsInQueue(FlowRequest request) => request.Claim is not null && (HasQueues || request.Started is null);
}
