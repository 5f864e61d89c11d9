using Keelson.Store.Host.Threads;

namespace Keelson.Store.Tests.Host;

/// <summary>A loop whose steps another thread may make, one at a time all the same.</summary>
public sealed class LoopThreadTests
{
    private int _asked;
    private int _answered;
    private int _inside;

    [Test]
    public async Task StepHere_BesideWakeUps_IsAlwaysFollowedByAStep()
    {
        const int Rounds = 2_000;
        using var loop = new LoopThread("test", Respond, static error => Assert.Fail(error.Message));
        loop.Start();
        await Parallel.ForAsync(0, Rounds, async (round, _) =>
        {
            int own = Interlocked.Increment(ref _asked);
            if (round % 2 == 0)
            {
                loop.StepInline();
            }
            else
            {
                loop.Wake();
            }

            await TestWait.UntilAsync(() => Volatile.Read(ref _answered) >= own, "a wake-up was lost");
        });
    }

    [Test]
    public void StepHere_OfALoopThatRests_RunsOnThisThread()
    {
        int thread = 0;
        using var loop = new LoopThread(
            "test",
            () =>
            {
                thread = Environment.CurrentManagedThreadId;
                return Timeout.InfiniteTimeSpan;
            },
            static error => Assert.Fail(error.Message));
        loop.StepInline();
        Assert.That(thread, Is.EqualTo(Environment.CurrentManagedThreadId));
    }

    [Test]
    public async Task StepSoon_ByAThreadThatStaysBusy_DelaysNoWakeUp()
    {
        var network = new HeldWork();
        int steps = 0;
        TimeSpan Step()
        {
            Interlocked.Increment(ref steps);
            return Timeout.InfiniteTimeSpan;
        }

        using var loop = new LoopThread("test", Step, static error => Assert.Fail(error.Message)) { Network = network };
        loop.StepSoon();
        Assert.That(steps, Is.Zero);
        network.Run();
        Assert.That(steps, Is.EqualTo(1));

        loop.StepSoon();
        loop.Start();
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) == 2, "the loop waits for the busy thread");
    }

    [Test]
    public async Task StepHere_ThatBlocksPastTheDueTime_LetsTheLoopsThreadSleep()
    {
        string? status = null;
        int steps = 0;
        long wakeUps = -1;
        long Sleeps() => long.Parse(
            File.ReadLines(status!).First(static line => line.StartsWith("voluntary", StringComparison.Ordinal))
                .Split(':')[1],
            System.Globalization.CultureInfo.InvariantCulture);
        TimeSpan Step()
        {
            if (Thread.CurrentThread.Name == "test")
            {
                status ??= Path.Combine(Directory.ResolveLinkTarget("/proc/thread-self", false)!.FullName, "status");
                Interlocked.Increment(ref steps);
            }
            else
            {
                long before = Sleeps();
                Thread.Sleep(300);
                wakeUps = Sleeps() - before;
            }

            return TimeSpan.FromMilliseconds(20);
        }

        using var loop = new LoopThread("test", Step, static error => Assert.Fail(error.Message));
        loop.Start();
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) > 0, "the loop did not start");
        while (wakeUps < 0)
        {
            loop.StepInline();
        }

        // A collection suspends threads, which counts too. Without sleep there are thousands.
        Assert.That(wakeUps, Is.LessThan(200));
        int seen = Volatile.Read(ref steps);
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) > seen + 1, "the loop's timer has stopped");
    }

    [Test]
    public async Task StepHere_ThatWantsAnother_LeavesItToTheLoop()
    {
        int steps = 0;
        using var loop = new LoopThread(
            "test",
            () => Interlocked.Increment(ref steps) == 2 ? TimeSpan.FromMilliseconds(1) : Timeout.InfiniteTimeSpan,
            static error => Assert.Fail(error.Message));
        loop.Start();
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) == 1, "the loop did not start");
        loop.StepInline();
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) >= 3, "the loop did not go on");
    }

    [Test]
    public async Task StepHere_ThatFails_EndsTheLoop()
    {
        int steps = 0;
        Exception? failure = null;
        using var loop = new LoopThread(
            "test",
            () => Interlocked.Increment(ref steps) == 2 ? throw new IOException() : Timeout.InfiniteTimeSpan,
            error => Volatile.Write(ref failure, error));
        loop.Start();
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) == 1, "the loop did not start");
        loop.StepInline();
        // If the loop's thread has not left the first step yet, it makes the second one too.
        await TestWait.UntilAsync(() => Volatile.Read(ref failure) is not null, "the failure was not told");
        loop.StepInline();
        Assert.That(failure, Is.TypeOf<IOException>());
        Assert.That(steps, Is.EqualTo(2));
    }

    [Test]
    public void StepHere_WhoseFailureCannotBeReported_EndsTheLoop()
    {
        var loop = new LoopThread(
            "test", static () => throw new IOException(), static _ => throw new TimeoutException());
        Assert.That(loop.StepInline, Throws.TypeOf<TimeoutException>());
        Assert.That(Task.Run(loop.Dispose).Wait(TestWait.Limit), Is.True);
    }

    [Test]
    public async Task Dispose_WaitsForAStepOfAnotherThread()
    {
        using var isInside = new ManualResetEventSlim();
        using var mayLeave = new ManualResetEventSlim();
        int steps = 0;
        var loop = new LoopThread(
            "test",
            () =>
            {
                if (Interlocked.Increment(ref steps) == 2)
                {
                    isInside.Set();
                    mayLeave.Wait();
                }

                return Timeout.InfiniteTimeSpan;
            },
            static error => Assert.Fail(error.Message));
        loop.Start();
        await TestWait.UntilAsync(() => Volatile.Read(ref steps) == 1, "the loop did not start");
        var borrowed = Task.Run(loop.StepInline);
        isInside.Wait();
        var disposed = Task.Run(loop.Dispose);
        Assert.That(disposed.Wait(TimeSpan.FromMilliseconds(20)), Is.False);
        mayLeave.Set();
        await Task.WhenAll(borrowed, disposed);
        loop.StepInline();
        Assert.That(steps, Is.EqualTo(2));
    }

    private TimeSpan Respond()
    {
        Assert.That(Interlocked.Increment(ref _inside), Is.EqualTo(1), "two steps at once");
        int asked = Volatile.Read(ref _asked);
        Volatile.Write(ref _answered, Math.Max(_answered, asked));
        Interlocked.Decrement(ref _inside);
        return Timeout.InfiniteTimeSpan;
    }
}
