using Keelson.Client.Elections;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoordinationV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client.Tests.Elections;

/// <summary>Goal: never two leaders at once, and a new one soon after the old one is gone.</summary>
public sealed class LeaderElectorTests
{
    [Test]
    public void FirstCandidate_Leads_AndRenews() => VirtualThread.Run(async time =>
    {
        var server = new StoredObjects();
        using var stop = new CancellationTokenSource();
        LeaderElector elector = NewElector(server, time, "a");
        Task running = elector.RunAsync(WaitAsync, stop.Token);
        await PassAsync(time, 61);
        LeaseSpec spec = SpecIn(server);
        stop.Cancel();
        await running;
        Assert.Multiple(() =>
        {
            Assert.That(
                (spec.HolderIdentity, spec.LeaseDurationSeconds, spec.LeaseTransitions), Is.EqualTo(("a", 15, 0)));
            Assert.That((spec.RenewTime - spec.AcquireTime)!.Value.TotalSeconds, Is.InRange(59, 61));
            Assert.That(SpecIn(server).HolderIdentity, Is.Empty, "the lease is left to others");
        });
    });

    [Test]
    public void SilentLeader_IsReplaced_WhenItsLeaseIsUnchangedForLong() => VirtualThread.Run(async time =>
    {
        var server = new StoredObjects();
        using var stop = new CancellationTokenSource();
        bool isCut = false;
        TimeSpan lost = default;
        TimeSpan won = default;
        var cutOff = new StoredObjects
        {
            OnRequest = (_, token) => isCut ? Task.Delay(Timeout.InfiniteTimeSpan, time, token) : Task.CompletedTask,
        };
        Task first = NewElector(new Relay(server, cutOff), time, "a").RunAsync(
            async token =>
            {
                await VirtualThread.CatchAsync(WaitAsync(token));
                lost = time.Passed;
            },
            stop.Token);
        await PassAsync(time, 5);
        Task second = NewElector(server, time, "b").RunAsync(
            token =>
            {
                won = time.Passed;
                return WaitAsync(token);
            },
            stop.Token);
        await PassAsync(time, 15);
        isCut = true;
        await PassAsync(time, 60);
        Assert.That(lost, Is.GreaterThan(TimeSpan.Zero).And.LessThan(won));
        Assert.That((won - lost).TotalSeconds, Is.LessThan(10));
        Assert.That((SpecIn(server).HolderIdentity, SpecIn(server).LeaseTransitions), Is.EqualTo(("b", 1)));
        stop.Cancel();
        await first;
        await second;
    });

    [Test]
    public void LeaderThatStops_IsFollowedWithinSeconds() => VirtualThread.Run(async time =>
    {
        var server = new StoredObjects();
        using var stop = new CancellationTokenSource();
        TimeSpan won = default;
        Task first = NewElector(server, time, "a").RunAsync(_ => PassAsync(time, 20), stop.Token);
        await PassAsync(time, 1);
        Task second = NewElector(server, time, "b").RunAsync(
            token =>
            {
                won = time.Passed;
                return WaitAsync(token);
            },
            stop.Token);
        await first;
        await PassAsync(time, 10);
        Assert.That(won.TotalSeconds, Is.InRange(20, 24.5));
        stop.Cancel();
        await second;
    });

    [Test]
    public void FailedWork_EndsTheTerm_AndTellsTheCaller() => VirtualThread.Run(async time =>
    {
        var server = new StoredObjects();
        Exception? error = await VirtualThread.CatchAsync(NewElector(server, time, "a").RunAsync(
            static _ => throw new InvalidOperationException("broken"), CancellationToken.None));
        Assert.That(error?.Message, Is.EqualTo("broken"));
        Assert.That(SpecIn(server).HolderIdentity, Is.Empty);
    });

    /// <summary>Method: candidates whose requests are delayed, lost and refused at random.</summary>
    [Test]
    public void NeverTwoLeaders([Range(1, 30)] int seed) => VirtualThread.Run(async time =>
    {
        var server = new StoredObjects();
        var random = new Random(seed);
        using var stop = new CancellationTokenSource();
        int leaders = 0;
        int leadersMax = 0;
        int terms = 0;
        Task[] candidates = [.. Enumerable.Range(0, 3).Select(RunAsync)];
        await PassAsync(time, 3000);
        stop.Cancel();
        foreach (Task candidate in candidates)
        {
            await VirtualThread.CatchAsync(candidate);
        }

        Assert.That(leadersMax, Is.EqualTo(1));
        Assert.That(terms, Is.GreaterThan(5));

        async Task RunAsync(int number)
        {
            var network = new StoredObjects { OnRequest = DisturbAsync };
            LeaderElector elector = NewElector(new Relay(server, network), time, $"{number}");
            while (!stop.IsCancellationRequested)
            {
                await elector.RunAsync(LeadAsync, stop.Token);
            }
        }

        async Task DisturbAsync(ApiRequest request, CancellationToken cancellation)
        {
            int choice = random.Next(10);
            TimeSpan delay = TimeSpan.FromSeconds(random.NextDouble() * (choice == 0 ? 20 : 1));
            await Task.Delay(delay, time, cancellation);
            if (choice == 1)
            {
                throw new HttpRequestException("lost");
            }
        }

        async Task LeadAsync(CancellationToken cancellation)
        {
            terms++;
            leadersMax = Math.Max(leadersMax, ++leaders);
            await VirtualThread.CatchAsync(WaitAsync(cancellation));
            leaders--;
        }
    });

    [Test]
    public void TimesThatDoNotFit_AreRefused()
    {
        var options = new LeaderElectionOptions { Namespace = "a", Name = "b", Identity = "c" };
        ArgumentException? error = Assert.Throws<ArgumentException>(() => new LeaderElector(
            new ApiClient(new StoredObjects()), options with { RenewDeadline = TimeSpan.FromSeconds(15) },
            TimeProvider.System, NullLogger.Instance));
        Assert.That(error!.Message, Is.EqualTo("leaseDuration must be greater than renewDeadline"));
    }

    private static LeaderElector NewElector(IApiConnection server, TimeProvider time, string identity) => new(
        new ApiClient(server),
        new LeaderElectionOptions { Namespace = "kube-system", Name = "test", Identity = identity },
        time,
        NullLogger.Instance);

    private static LeaseSpec SpecIn(StoredObjects server) => ((Lease)server.Objects.Single()).Spec;

    private static Task WaitAsync(CancellationToken cancellation) => new Waiter<bool>().WaitAsync(cancellation);

    private static Task PassAsync(TimeProvider time, double seconds) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), time, CancellationToken.None);
}
