using Keelson.Controllers.NodeLifecycle;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Tests.NodeLifecycle;

/// <summary>Goal: only a node's own silence makes it unreachable. In virtual time.</summary>
public sealed class LeaseCheckTests
{
    [Test]
    public void StalledLeaseCache_MarksOnlyTheDeadNode() => Run(static async (server, time) =>
    {
        server.Stalled = Lease.Definition;
        await RenewAsync(server, time, 30);
    });

    [Test]
    public void OutageOfTheServer_LeavesNodesTimeToReconnect([Values] bool responds) => Run(async (server, time) =>
    {
        server.Fail = _ => responds ? new ApiException(new Status { Code = 503 }) : new HttpRequestException();
        await Task.Delay(TimeSpan.FromSeconds(95), time);
        server.Fail = static _ => null;
        await Task.Delay(TimeSpan.FromSeconds(40), time);
        await RenewAsync(server, time, 2);
    });

    [Test]
    public void DeadNode_IsMarkedInTime_EvenIfLeasesCannotBeRead([Values(0, 403, 404, 500)] int code) =>
        Run(async (server, time) =>
        {
            server.Fail = request =>
                code > 0 && request.Kind == Lease.Definition ? new ApiException(new Status { Code = code }) : null;
            await RenewAsync(server, time, 6);
        });

    [Test]
    public void TimeBeforeTheFirstPlan_DoesNotCount()
    {
        var time = new VirtualTime();
        var heartbeats = new Heartbeats(time);
        heartbeats.Added(LeaseOf("live", time));
        time.Pass(TimeSpan.FromMinutes(1));
        Assert.That(heartbeats.AgeOf("live"), Is.EqualTo(TimeSpan.Zero));
    }

    private static void Run(Func<MemoryServer, TimeProvider, Task> test) => VirtualThread.Run(async time =>
    {
        var server = new MemoryServer();
        foreach (string name in (string[])["live", "dead"])
        {
            server.Put(LeaseOf(name, time));
            server.Put(new Node
            {
                Metadata = { Name = name },
                Status = { Conditions = [new() { Type = "Ready", Status = "True" }] },
            });
        }

        await server.ControlAsync(time, async () =>
        {
            await Task.Delay(TimeSpan.FromSeconds(1), time);
            await test(server, time);
        });
        Assert.That(server.All<Node>().Single(NodeTaints.IsDown).Metadata.Name, Is.EqualTo("dead"));
    });

    private static async Task RenewAsync(MemoryServer server, TimeProvider time, int times)
    {
        for (int renewal = 0; renewal < times; renewal++)
        {
            server.Put(LeaseOf("live", time));
            await Task.Delay(TimeSpan.FromSeconds(10), time);
        }
    }

    private static Lease LeaseOf(string node, TimeProvider time) => new()
    {
        Metadata = { Namespace = "kube-node-lease", Name = node, Uid = node },
        Spec = { RenewTime = time.GetUtcNow() },
    };
}
