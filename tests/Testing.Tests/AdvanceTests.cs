using Keelson.Client.Elections;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoordinationV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Testing.Tests;

/// <summary>Goal: time passes for workloads and the code under test, and harms nothing else.</summary>
[Category("Long")]
public sealed class AdvanceTests : ClusterFixture
{
    [Test]
    public async Task Advance_ByDays_RunsANightlyJobEachNightOnTime()
    {
        await RunWebAsync();
        DateTimeOffset first = Cluster.Clock.GetUtcNow().AddHours(12);
        await Cluster.ApplyAsync($$"""
            apiVersion: batch/v1
            kind: CronJob
            metadata: {name: nightly}
            spec:
              schedule: 0 {{first.Hour}} * * *
              startingDeadlineSeconds: 120
              jobTemplate:
                spec:
                  template:
                    spec: {restartPolicy: Never, containers: [{name: backup, image: backup}]}
            """);

        await Cluster.AdvanceAsync(TimeSpan.FromDays(3));

        Assert.That(
            (await Client.ListAsync<Job>()).Items.Select(static job => $"{job.Status.CompletionTime:dd HH}"),
            Is.EqualTo(Enumerable.Range(0, 3).Select(day => $"{first.AddDays(day):dd HH}")));
    }

    [TestCase(1)]
    [TestCase(366)]
    [TestCase(20 * 366)]
    public async Task Advance_Far_KeepsNodesPodsLeadersWatchesAndCredentials(int days)
    {
        Pod before = await RunWebAsync();
        using var stop = new CancellationTokenSource(WaitTimeout);
        var options = new LeaderElectionOptions
        {
            Namespace = "default",
            Name = "lead",
            Identity = "me",
            LeaseDuration = TimeSpan.FromMinutes(3),
            RenewDeadline = TimeSpan.FromMinutes(2),
        };
        Task leading = new LeaderElector(Client, options, Cluster.Clock, NullLogger.Instance)
            .RunAsync(static term => Task.Delay(Timeout.Infinite, term), stop.Token);
        await Cluster.WaitForAsync<Lease>("default", "lead");
        await using var watch = ApiClient.FromKubeconfig(Cluster.KubeconfigPath).WatchAsync<Pod>()
            .GetAsyncEnumerator(stop.Token);
        await watch.MoveNextAsync();
        DateTimeOffset later = Cluster.Clock.GetUtcNow().AddDays(days);

        await Cluster.AdvanceAsync(TimeSpan.FromDays(days));

        var fresh = ApiClient.FromKubeconfig(Cluster.KubeconfigPath);
        Assert.That(
            (await fresh.ListAsync<Lease>("kube-node-lease")).Items.Count(lease => lease.Spec.RenewTime >= later),
            Is.EqualTo(3));
        await fresh.DeleteAsync(before);
        Assert.That(await watch.MoveNextAsync());
        Assert.That(watch.Current.Object.Metadata.DeletionTimestamp, Is.GreaterThan(later), "its first change");
        await Cluster.WaitUntilAsync(
            cancel => fresh.ListAsync<Pod>(cancellation: cancel),
            pods => pods.Items is [{ Status.Phase: "Running" } pod] && pod.Metadata.Uid != before.Metadata.Uid);
        Assert.That(leading.IsCompleted, Is.False);
        await stop.CancelAsync();
        await leading;
    }

    [Test]
    public async Task Advance_ByAYearOfSeconds_EndsAfterABoundedNumberOfStops()
    {
        int ticks = 0;
        var second = TimeSpan.FromSeconds(1);
        DateTimeOffset later = Cluster.Clock.GetUtcNow().AddDays(365);
        await using ITimer timer = Cluster.Clock.CreateTimer(_ => ticks++, null, second, second);

        await Cluster.AdvanceAsync(TimeSpan.FromDays(365));

        Assert.That(ticks, Is.InRange(5000, 12_000));
        Assert.That(Cluster.Clock.GetUtcNow(), Is.InRange(later, later.AddHours(1)));
    }

    [Test]
    public async Task Timers_FireByThemselves_AndInEachPeriodOfAnAdvance()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(5), Cluster.Clock).WaitAsync(WaitTimeout);
        int ticks = 0;
        var hour = TimeSpan.FromHours(1);
        await using (Cluster.Clock.CreateTimer(_ => ticks++, null, hour, hour))
        {
            await Cluster.AdvanceAsync(24 * hour);
        }

        await Cluster.AdvanceAsync(2 * hour);
        Assert.That(ticks, Is.EqualTo(24));
        await MessageOfAsync<ArgumentOutOfRangeException>(() => Cluster.AdvanceAsync(-hour));
        await MessageOfAsync<ArgumentOutOfRangeException>(() => Cluster.AdvanceAsync(TimeSpan.MaxValue));
    }
}
