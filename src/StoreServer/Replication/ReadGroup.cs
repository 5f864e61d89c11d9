using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.StoreServer.Replication;

/// <summary>Reads that share one read index request.</summary>
/// <param name="Token">Identifies the request.</param>
internal sealed record ReadGroup(long Token) : IThreadPoolWorkItem
{
    /// <summary>Further reads go to the thread pool, since responses wait for the last brief one.</summary>
    private const int BriefMax = 64;

    private readonly TaskCompletionSource<StoreError> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // A task each: of several continuations of one task, the runtime runs only the first on the completing thread.
    private readonly List<TaskCompletionSource<StoreError>> _brief = [];

    /// <summary>This member's time at which the first read of the group came.</summary>
    public required long SinceMilliseconds { get; init; }

    /// <summary>When its read index request was last sent.</summary>
    public long SentMilliseconds { get; set; }

    /// <summary>The read index, once it is known: the reads wait until it is applied.</summary>
    public LogIndex? Index { get; set; }

    /// <summary>The outcome; set before the group is executed.</summary>
    public StoreError Error { get; set; }

    /// <summary>Adds a read; only before the request is sent.</summary>
    public Task<StoreError> Join(bool isBrief)
    {
        if (!isBrief || _brief.Count == BriefMax)
        {
            return _done.Task;
        }

        _brief.Add(new TaskCompletionSource<StoreError>());
        return _brief[^1].Task;
    }

    public void Execute()
    {
        _done.TrySetResult(Error);
        foreach (TaskCompletionSource<StoreError> read in _brief)
        {
            read.TrySetResult(Error);
        }
    }
}
