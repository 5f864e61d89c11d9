using Keelson.Client;
using Keelson.Hosting.Nodes;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Nodes;

/// <summary>Goal: a drain waits for pods as long as it was told to, and no longer.</summary>
internal sealed class NodeDrainTests : HostFixture
{
    [Test]
    public async Task Drain_OfAPodThatNeverEnds_GivesUpAfterItsTimeout_AndCanBeRepeated()
    {
        await using ControlPlaneHost plane =
            await StartAsync(Options with { HasControllers = false, HasScheduler = false });
        ApiClient client = plane.Admin;
        Node node = await client.CreateAsync(new Node
        {
            Metadata = new() { Name = "n1" },
            Status = new() { Conditions = [new() { Type = "Ready", Status = "True" }] },
        });
        var pod = new Pod { Metadata = new() { Namespace = "default", Name = "slow" }, Spec = WebPod() };
        pod.Spec.NodeName = "n1";
        await client.ApplyAsync(
            new ServiceAccount { Metadata = new() { Namespace = "default", Name = "default" } }, "test", force: true);
        await client.CreateAsync(pod);

        // A clock of its own, so that no request of the client times out.
        var time = new FakeTimeProvider();
        using var progress = new StringWriter();
        var drain = new NodeDrain(client, "n1", progress, time);
        Task run = drain.RunAsync(node, TimeSpan.FromDays(1));
        await AdvanceUntilAsync(TimeSpan.Zero, () =>
        {
            time.Advance(TimeSpan.FromHours(progress.GetStringBuilder().Length > 0 ? 1 : 0));
            return run.IsCompleted;
        });
        await Assert.ThatAsync(() => run, Throws.TypeOf<IOException>().With.Message.Contains("has default/slow"));
        Assert.That(time.GetUtcNow() - time.Start, Is.GreaterThan(TimeSpan.FromDays(1)));
        Assert.That($"{progress}", Is.EqualTo("waiting for default/slow\n"));
        Assert.That((await client.GetAsync<Node>("", "n1")).Spec.Unschedulable);

        await client.DeleteAsync(pod, new() { GracePeriodSeconds = 0 });
        await drain.RunAsync(node, TimeSpan.Zero);
        Assert.That(await client.FindAsync<Node>("", "n1"), Is.Null);
    }
}
