namespace Keelson.Client.Tests;

/// <summary>Goal: a key has one holder at a time, and a cancelled waiter never keeps it.</summary>
public sealed class KeyedLockTests
{
    [Test]
    public async Task Waiters_EnterInOrder_PastCancelledOnes()
    {
        var locks = new KeyedLock();
        await locks.EnterAsync("a");
        Task cancelled = locks.EnterAsync("a", new CancellationToken(canceled: true));
        (Task second, Task third) = (locks.EnterAsync("a"), locks.EnterAsync("a"));
        await locks.EnterAsync("b");
        Assert.That((cancelled.IsCanceled, second.IsCompleted), Is.EqualTo((true, false)));

        locks.Leave("a");
        await second;
        Assert.That(third.IsCompleted, Is.False);
        locks.Leave("a");
        await third;
        locks.Leave("a");
        Assert.That(locks.EnterAsync("a").IsCompleted);
    }
}
