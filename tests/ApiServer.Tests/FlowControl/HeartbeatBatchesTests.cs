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

    [TestCase(5000, 3)]
    [TestCase(50_000, 20)]
    public void Renewals_OfManyNodes_GoInBatches_AndNoneWaitsLong(int nodes, int meanSizeMin) =>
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
            Assert.That(renewals.Max(renewal => renewal.Released - renewal.Due), Is.AtMost(HeartbeatBatches.WaitMax));
        });

    [Test]
    public void Renewals_OfOneNode_OrFarApart_DoNotWait()
    {
        var time = new VirtualTime();
        var batches = new HeartbeatBatches(time);
        bool Passes(string node) => batches.WaitAsync(Renewal with { Name = node }).IsCompleted;

        bool[] atOnce = [Passes("a"), Passes("a"), Passes("a")];
        time.Pass(2 * HeartbeatBatches.GapMax);
        bool[] later = [Passes("b"), Passes("c")];

        Assert.That(atOnce, Is.All.True);
        Assert.That(later, Is.EqualTo([true, false]));
    }

    [Test]
    public void OtherRequests_WhileABatchWaits_DoNotWait()
    {
        var batches = new HeartbeatBatches(new VirtualTime());
        RequestInfo[] requests =
        [
            Renewal with { Name = "a" }, Renewal with { Name = "b" }, Renewal with { Namespace = "kube-system" },
            Renewal with { Verb = "get" }, Renewal with { Verb = "create" }, Renewal with { Resource = "configmaps" },
        ];

        Assert.That(
            requests.Select(request => batches.WaitAsync(request).IsCompleted),
            Is.EqualTo([true, false, true, true, true, true]));
    }
}
