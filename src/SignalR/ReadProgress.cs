using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Store;

namespace Keelson.SignalR;

/// <summary>How far this instance has passed the hub's messages on to its clients. One task waits at a time.</summary>
internal sealed class ReadProgress(BackplaneContext context)
{
    /// <summary>How long a call about an own client waits for the store. Most elections take less.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private volatile Position _position = new(default, Instances: 0);

    /// <summary>Runs from a failed read to the next one that succeeds, so that calls do not wait in vain.</summary>
    private Task _outage = Task.CompletedTask;

    /// <param name="instances">How many have a key at that revision.</param>
    public void Advance(Revision revision, int instances) =>
        Interlocked.Exchange(ref _position, new Position(revision, instances)).Left.SetResult();

    public Task ReachAsync(Revision revision, CancellationToken cancellation) =>
        UntilAsync(position => position.Revision >= revision, cancellation);

    /// <summary>
    /// Waits for all messages whose sends have completed anywhere. Without the store nothing is known of them, and
    /// nothing is awaited.
    /// </summary>
    public async Task CatchUpAsync(CancellationToken cancellation)
    {
        if (!_outage.IsCompleted)
        {
            return;
        }

        if (await ListAsync() is not { } listed)
        {
            _outage = AwaitStoreAsync();
            return;
        }

        // An instance that is known here, but not listed, may have sent something before it left.
        Revision newest = listed.KeyValues.Select(static each => each.ModRevision).DefaultIfEmpty().Max();
        await UntilAsync(
            position => position.Revision >= listed.Revision
                || (position.Revision >= newest && position.Instances <= listed.KeyValues.Count),
            cancellation);
    }

    private async Task UntilAsync(Func<Position, bool> isReached, CancellationToken cancellation)
    {
        for (Position position = _position; !isReached(position); position = _position)
        {
            await position.Left.Task.WaitAsync(cancellation);
        }
    }

    private async Task AwaitStoreAsync()
    {
        do
        {
            await Task.Delay(RetryDelays.UntilReady, context.Time, context.Stopping).IgnoreCancellation();
        }
        while (!context.Stopping.IsCancellationRequested && await ListAsync() is null);
    }

    private async Task<RangeResult?> ListAsync()
    {
        using var timeout = new CancellationTokenSource(Patience, context.Time);
        try
        {
            return await context.Store.RangeAsync(context.InstanceKeys, timeout.Token);
        }
        catch (Exception)
        {
            // The lease and the watch log an outage.
            return null;
        }
    }

    private sealed record Position(Revision Revision, int Instances)
    {
        /// <summary>Completes when there is a later position.</summary>
        public TaskCompletionSource Left { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
