using Keelson.Store.Host.Threads;

namespace Keelson.Store.Tests.Host;

/// <summary>A loop on the thread pool loses no wake-up, and its steps never overlap.</summary>
[Category("Long")]
public sealed class OnDemandLoopTests
{
    private int _asked;
    private int _answered;
    private int _inside;

    [Test]
    public async Task Wake_FromManyThreads_IsAlwaysFollowedByAStep()
    {
        const int Rounds = 2_000;
        using var loop = new OnDemandLoop(Respond, static error => Assert.Fail(error.Message));
        loop.Start();
        await Parallel.ForAsync(0, Rounds, async (_, _) =>
        {
            int own = Interlocked.Increment(ref _asked);
            loop.Wake();
            await TestWait.UntilAsync(() => Volatile.Read(ref _answered) >= own, "a wake-up was lost");
        });
    }

    /// <summary>Callers that waited on all threads of the pool once waited 15 s for a step that needed one.</summary>
    [Test]
    public void Step_ThatACallerWaitsFor_NeedsNoThreadOfThePool([Values] bool isDueBefore)
    {
        const int Callers = 500;
        using var mayLeave = new ManualResetEventSlim();
        var isPooled = new TaskCompletionSource<bool>();
        using var loop = new OnDemandLoop(
            () =>
            {
                isPooled.TrySetResult(Thread.CurrentThread.IsThreadPoolThread);
                return Timeout.InfiniteTimeSpan;
            },
            static error => Assert.Fail(error.Message));
        loop.StartAsleep();
        Task[] callers = [.. Enumerable.Range(0, Callers).Select(_ => Task.Run(mayLeave.Wait))];
        if (isDueBefore)
        {
            loop.Wake();
        }

        PooledSteps.BeginWait();
        try
        {
            loop.Wake();
            Assert.That(isPooled.Task.Wait(TestWait.Limit) && !isPooled.Task.Result, "no thread made the step");
        }
        finally
        {
            PooledSteps.EndWait();
            mayLeave.Set();
            Task.WaitAll(callers);
        }
    }

    [Test]
    public async Task Step_WithATime_IsRepeatedWithoutAWakeUp()
    {
        int steps = 0;
        using var loop = new OnDemandLoop(
            () => Interlocked.Increment(ref steps) < 3 ? TimeSpan.FromMilliseconds(1) : Timeout.InfiniteTimeSpan,
            static error => Assert.Fail(error.Message));
        loop.Start();
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) == 3, "the loop did not go on");
    }

    [Test]
    public async Task Dispose_WaitsForTheStep_AndNoneFollows()
    {
        using var isInside = new ManualResetEventSlim();
        using var mayLeave = new ManualResetEventSlim();
        int steps = 0;
        var loop = new OnDemandLoop(
            () =>
            {
                if (Interlocked.Increment(ref steps) == 2)
                {
                    isInside.Set();
                    mayLeave.Wait();
                }

                return steps == 1 ? Timeout.InfiniteTimeSpan : TimeSpan.Zero;
            },
            static error => Assert.Fail(error.Message));
        loop.Start();
        loop.Wake();
        isInside.Wait();
        var disposed = Task.Run(loop.Dispose);
        Assert.That(disposed.Wait(TimeSpan.FromMilliseconds(20)), Is.False);
        mayLeave.Set();
        await disposed;
        loop.Wake();
        Assert.That(steps, Is.EqualTo(2));
    }

    [Test]
    public async Task Dispose_AtAnyMomentOfAStep_Returns()
    {
        const int Rounds = 100_000;
        const int SpinsMax = 200;
        var disposing = Task.Run(() =>
        {
            for (int round = 0; round < Rounds; round++)
            {
                var loop = new OnDemandLoop(
                    static () => Timeout.InfiniteTimeSpan, static error => Assert.Fail(error.Message));
                loop.Start();
                loop.Wake();
                Thread.SpinWait(round % SpinsMax);
                loop.Dispose();
            }
        });
        await TestWait.UntilAsync(() => disposing.IsCompleted, "a loop never ended");
        await disposing;
    }

    [Test]
    public async Task Step_ThatThrows_EndsTheLoop()
    {
        Exception? failure = null;
        bool isFirst = true;
        var loop = new OnDemandLoop(
            () =>
            {
                bool wasFirst = isFirst;
                isFirst = false;
                return wasFirst ? Timeout.InfiniteTimeSpan : throw new IOException("broken");
            },
            error => Volatile.Write(ref failure, error));
        loop.Start();
        loop.Wake();
        await TestWait.UntilAsync(() => Volatile.Read(ref failure) is not null, "the failure was not told");
        loop.Dispose();
        Assert.That(failure, Is.TypeOf<IOException>());
    }

    /// <summary>An exception would pass the one who has to stop the other loops.</summary>
    [Test]
    public void FirstStep_ThatThrows_EndsTheLoop()
    {
        Exception? failure = null;
        var loop = new OnDemandLoop(static () => throw new IOException("broken"), error => failure = error);
        loop.Start();
        Assert.That(failure, Is.TypeOf<IOException>());
        loop.Dispose();
    }

    private TimeSpan Respond()
    {
        Assert.That(Interlocked.Increment(ref _inside), Is.EqualTo(1), "two steps at once");
        Volatile.Write(ref _answered, Volatile.Read(ref _asked));
        Interlocked.Decrement(ref _inside);
        return Timeout.InfiniteTimeSpan;
    }
}
