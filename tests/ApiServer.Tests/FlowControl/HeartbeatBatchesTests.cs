using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: many nodes' heartbeats go in batches, none waits long, and nothing else waits at all.</summary>
public sealed class HeartbeatBatchesTests
{
    private static readonly RequestInfo Renewal = new()
    {
        Path = "/",
        Verb = "update",
        Resource = "leases",
        Namespace = "kube-node-lease",
    };

    [TestCase(1000, 1, 0)]
    [TestCase(2400, 1, 0)]
    [TestCase(5000, 3, 8)]
    [TestCase(50_000, 20, 8)]
    public void Renewals_GoInBatches_OnlyOfManyNodes_AndNoneWaitsLong(int nodes, int meanSizeMin, int waitMax) =>
        VirtualThread.Run(async time =>
        {
            var batches = new HeartbeatBatches(time);
            async Task<(TimeSpan Due, TimeSpan Released)> RenewAsync(int node)
            {
                await Task.Delay(TimeSpan.FromSeconds(10) * node / nodes, time);
                TimeSpan due = time.Passed;
                await batches.WaitAsync(Renewal with { Name = $"n{node}" });
                return (due, time.Passed);
            }

            var renewals = await Task.WhenAll(Enumerable.Range(0, nodes).Select(RenewAsync));

            int[] sizes = [.. renewals.CountBy(renewal => renewal.Released).Select(batch => batch.Value)];
            Assert.That(sizes.Average(), Is.InRange(meanSizeMin, HeartbeatBatches.SizeMax));
            Assert.That(renewals.Max(each => (each.Released - each.Due).TotalMilliseconds), Is.AtMost(waitMax));
        });

    [Test]
    public void Renewals_OfOneNode_OrAfterABurst_DoNotWait() => VirtualThread.Run(async time =>
    {
        var batches = new HeartbeatBatches(time);
        bool Passes(string node) => batches.WaitAsync(Renewal with { Name = node }).IsCompleted;

        Assert.That(Enumerable.Repeat("a", 2 * HeartbeatBatches.PerSecondMin).Select(Passes).ToList(), Is.All.True);
        Crowd(batches);
        Assert.That(Passes("b"), Is.False);

        await Task.Delay(TimeSpan.FromSeconds(2), time);
        Assert.That(new[] { Passes("c"), Passes("d") }, Is.All.True);
    });

    [Test]
    public void OtherRequests_WhileABatchWaits_DoNotWait()
    {
        var batches = new HeartbeatBatches(new VirtualTime());
        Crowd(batches);
        RequestInfo[] requests =
        [
            Renewal with { Name = "b" }, Renewal with { Namespace = "kube-system" },
            Renewal with { Verb = "get" }, Renewal with { Verb = "create" }, Renewal with { Resource = "configmaps" },
        ];

        Assert.That(
            requests.Select(request => batches.WaitAsync(request).IsCompleted),
            Is.EqualTo([false, true, true, true, true]));
    }

    private static void Crowd(HeartbeatBatches batches)
    {
        for (int node = 0; node < HeartbeatBatches.PerSecondMin; node++)
        {
            _ = batches.WaitAsync(Renewal with { Name = $"n{node}" });
        }
    }
}
