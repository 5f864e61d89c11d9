using Keelson.ApiServer.WatchCache;
using Keelson.Base.Identity;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>Goal: callers that wait for a revision cost nothing after they gave up.</summary>
public sealed class RevisionWaitersTests
{
    private readonly RevisionWaiters _waiters = new(TimeProvider.System);

    // Clients ask for revisions that never come, for example after a backup was restored.
    [Test]
    public async Task Wait_ThatTimedOut_IsForgotten()
    {
        Assert.That(await WaitAsync(TimeSpan.Zero, CancellationToken.None), Is.False);
        Assert.That(_waiters.Count, Is.Zero);
    }

    [Test]
    public void Wait_ThatWasCancelled_IsForgotten()
    {
        Assert.That(
            async () => await WaitAsync(Timeout.InfiniteTimeSpan, new CancellationToken(canceled: true)),
            Throws.InstanceOf<OperationCanceledException>());
        Assert.That(_waiters.Count, Is.Zero);
    }

    private ValueTask<bool> WaitAsync(TimeSpan timeout, CancellationToken cancellation) =>
        _waiters.WaitAsync(new Revision(long.MaxValue), () => default, timeout, cancellation);
}
