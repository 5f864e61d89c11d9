using Keelson.Client.Queues;

namespace Keelson.Client.Tests.Queues;

/// <summary>Goal: the promises of client-go's workqueue, in virtual time.</summary>
public sealed class WorkqueueTests
{
    [Test]
    public void Key_IsTakenOnce_HoweverOftenItWasAdded() => Run(async (queue, _) =>
    {
        Array.ForEach(["a", "b", "a", "a"], queue.Add);
        Assert.That(queue.Count, Is.EqualTo(2));
        Assert.That(await TakeAsync(queue), Is.EqualTo("a"));
        Assert.That(await TakeAsync(queue), Is.EqualTo("b"));
        Assert.That(queue.Count, Is.Zero);
    });

    [Test]
    public void KeyThatIsAddedMeanwhile_ComesAgain_WhenItsWorkerIsDone() => Run(async (queue, time) =>
    {
        queue.Add("a");
        await TakeAsync(queue);
        Task<string> second = TakeAsync(queue);
        queue.Add("a");
        queue.Add("a");
        await PassAsync(time, 10);
        Assert.That((second.IsCompleted, queue.Count), Is.EqualTo((false, 0)));
        queue.Done("a");
        Assert.That(await second, Is.EqualTo("a"));
        queue.Done("a");
        Assert.That(queue.Count, Is.Zero);
    });

    [Test]
    public void WaitingWorkers_AreServedInTurn_AndNotAfterTheyGaveUp() => Run(async (queue, _) =>
    {
        using var stop = new CancellationTokenSource();
        Task<string> first = queue.TakeAsync(stop.Token);
        Task<string> second = TakeAsync(queue);
        stop.Cancel();
        Assert.That(await VirtualThread.CatchAsync(first), Is.InstanceOf<OperationCanceledException>());
        queue.Add("a");
        Assert.That(await second, Is.EqualTo("a"));
    });

    [Test]
    public void DelayedKey_ComesAtItsEarliestTime_Once() => Run(async (queue, time) =>
    {
        queue.AddAfter("a", TimeSpan.FromSeconds(30));
        queue.AddAfter("b", TimeSpan.FromDays(100));
        queue.AddAfter("a", TimeSpan.FromSeconds(10));
        queue.AddAfter("a", TimeSpan.FromSeconds(20));
        queue.AddAfter("now", TimeSpan.Zero);
        Assert.That(await TakeAsync(queue), Is.EqualTo("now"));
        Assert.That(await TakeAsync(queue), Is.EqualTo("a"));
        Assert.That(time.Passed.TotalSeconds, Is.EqualTo(10));
        queue.Done("a");
        Assert.That(await TakeAsync(queue), Is.EqualTo("b"));
        Assert.That(time.Passed.TotalDays, Is.EqualTo(100));
    });

    [Test]
    public void Failures_DoubleThePause_UntilTheKeyIsForgotten() => Run(async (queue, time) =>
    {
        List<double> pauses = [];
        for (int i = 0; i < 20; i++)
        {
            TimeSpan start = time.Passed;
            queue.AddRateLimited("a");
            await TakeAsync(queue);
            queue.Done("a");
            pauses.Add((time.Passed - start).TotalMilliseconds);
        }

        Assert.That(pauses[..4], Is.EqualTo(new double[] { 5, 10, 20, 40 }));
        Assert.That(pauses[^1], Is.EqualTo(1_000_000));
        Assert.That(queue.CountRetries("a"), Is.EqualTo(20));
        queue.Forget("a");
        TimeSpan later = time.Passed;
        queue.AddRateLimited("a");
        await TakeAsync(queue);
        Assert.That((time.Passed - later).TotalMilliseconds, Is.EqualTo(5));
    });

    [Test]
    public void ManyFailures_AreSpreadOverTime() => Run(async (queue, time) =>
    {
        for (int i = 0; i < 150; i++)
        {
            queue.AddRateLimited($"{i}");
        }

        await PassAsync(time, 5);
        Assert.That(queue.Count, Is.EqualTo(100));
        await PassAsync(time, 5000);
        Assert.That(queue.Count, Is.EqualTo(150));
    });

    [Test]
    public void ShutDown_LetsWorkersFinishWhatIsThere() => Run(async (queue, _) =>
    {
        queue.Add("a");
        queue.ShutDown();
        queue.Add("b");
        Assert.That(await TakeAsync(queue), Is.EqualTo("a"));
        Assert.That(await VirtualThread.CatchAsync(TakeAsync(queue)), Is.InstanceOf<OperationCanceledException>());
    });

    [Test]
    public void ShutDown_EndsWaitingWorkers() => Run(async (queue, _) =>
    {
        Task<string> worker = TakeAsync(queue);
        queue.ShutDown();
        Assert.That(await VirtualThread.CatchAsync(worker), Is.InstanceOf<OperationCanceledException>());
    });

    /// <summary>
    /// Method: real threads add and take; a key in two hands at once, or a last addition lost, fails.
    /// </summary>
    [Test]
    public async Task ParallelWorkers_NeverShareAKey_AndMissNoAddition()
    {
        using var queue = new Workqueue<int>(TimeProvider.System);
        int[] wanted = new int[8];
        int[] seen = new int[8];
        int[] hands = new int[8];
        int collisions = 0;
        Task[] workers = [.. Enumerable.Range(0, 4).Select(_ => Task.Run(WorkAsync))];
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(Add)));
        queue.ShutDown();
        await Task.WhenAll(workers);
        Assert.That(collisions, Is.Zero);
        Assert.That(seen, Is.EqualTo(wanted));

        void Add()
        {
            for (int i = 0; i < 20_000; i++)
            {
                Interlocked.Increment(ref wanted[i % 8]);
                queue.Add(i % 8);
            }
        }

        async Task WorkAsync()
        {
            try
            {
                while (true)
                {
                    int key = await queue.TakeAsync(CancellationToken.None);
                    collisions += Interlocked.Increment(ref hands[key]) - 1;
                    seen[key] = Volatile.Read(ref wanted[key]);
                    Interlocked.Decrement(ref hands[key]);
                    queue.Done(key);
                }
            }
            catch (OperationCanceledException)
            {
                // The queue is empty and shut down.
            }
        }
    }

    private static void Run(Func<Workqueue<string>, VirtualTime, Task> test) => VirtualThread.Run(async time =>
    {
        using var queue = new Workqueue<string>(time);
        await test(queue, time);
    });

    private static Task<string> TakeAsync(Workqueue<string> queue) => queue.TakeAsync(CancellationToken.None);

    private static Task PassAsync(TimeProvider time, int milliseconds) =>
        Task.Delay(TimeSpan.FromMilliseconds(milliseconds), time, CancellationToken.None);
}
