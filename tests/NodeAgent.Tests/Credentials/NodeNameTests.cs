using System.Text;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.Etcd;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Simulated;
using Keelson.NodeAgent.Tests.Volumes;
using Keelson.Objects.CoordinationV1;
using Microsoft.Extensions.Logging;

namespace Keelson.NodeAgent.Tests.Credentials;

/// <summary>Goal: an agent gives up a Node that was deleted, or that another machine has, and no other.</summary>
[Category("Long")]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class NodeNameTests : IDisposable
{
    private const string Name = "simulated-0";

    private readonly RecordingLoggers _log = new();
    private TestCluster _cluster = null!;

    [SetUp]
    public async Task StartClusterAsync() => _cluster = await TestCluster.StartAsync();

    [TearDown]
    public async Task StopClusterAsync() => await _cluster.DisposeAsync();

    public void Dispose() => _log.Dispose();

    [Test]
    public async Task DeletedNode_StaysDeleted_UntilItsAgentRestarts()
    {
        await using (await StartAsync("first", "original"))
        {
            await _cluster.Client.DeleteAsync<Node>("", Name);

            await TestClaims.UntilAsync(() => _log.Lines.Any(static line => line.Contains("the node was deleted")));
            Assert.That(await FindAsync(), Is.Null);
        }

        await using NodeAgentHost restarted = await StartAsync("first", "original");
        Assert.That(await FindAsync(), Is.Not.Null);
    }

    [Test]
    public async Task Node_ThatARestoreHasLost_IsRegisteredAgain()
    {
        await using NodeAgentHost agent = await StartAsync("first", "original");
        string uid = (await FindAsync())!.Metadata.Uid;

        await _cluster.Store.DeleteRangeAsync(
            new DeleteRangeCommand(KeyBounds.Single("/registry/minions/simulated-0"u8.ToArray())), default);

        await TestClaims.UntilAsync(async () => await FindAsync() is { } node && node.Metadata.Uid != uid);
        Assert.That(await new MachineRegister(_cluster.Client).FindAsync(Name, default), Is.Null);
    }

    [Test]
    public async Task Copy_IsRefusedBeforeItReports([Values("original", "other")] string hardware)
    {
        await using NodeAgentHost original = await StartAsync("first", "original");

        // Its clock is the real one, so that it listens for long enough however slow the original is.
        await Assert.ThatAsync(
            () => StartAsync("second", hardware, TimeProvider.System), Throws.TypeOf<NodeCopyException>());

        Assert.That((await FindAsync())!.Status.NodeInfo.BootID, Is.EqualTo("first"));
        Assert.That(original.Displaced.IsCompleted, Is.False);
    }

    [Test]
    public async Task MarkedCopy_Stops_AndTakesTheNameOnceTheOriginalIsGone()
    {
        await using (NodeAgentHost copy = await StartAsync("second", "other"))
        {
            await AnnotateAsync(CopyRules.Annotation, "\"second\"");
            await copy.Displaced.WaitAsync(TimeSpan.FromMinutes(1));
        }

        await using NodeAgentHost successor = await StartAsync("second", "other");

        Assert.That((await FindAsync())!.Metadata.Annotations![CopyRules.Annotation], Is.Empty);
    }

    [Test]
    public async Task RunningNode_MarksAnotherBootThatHasReported_AndTakesItsNameBack()
    {
        await using NodeAgentHost original = await StartAsync("first", "original");

        await _cluster.Client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Patch, Node.Definition)
            {
                Name = Name,
                Subresource = "status",
                PatchType = PatchType.Merge,
                Patch = """{"status":{"nodeInfo":{"bootID":"second"}}}"""u8.ToArray(),
            },
            default);

        await TestClaims.UntilAsync(async () => (await FindAsync())!.Status.NodeInfo.BootID == "first");
        Assert.That((await FindAsync())!.Metadata.Annotations![CopyRules.Annotation], Is.EqualTo("second"));
    }

    [Test]
    public async Task SilentAutonomousNode_KeepsItsNameFromOtherHardware_UntilAnOperatorDecides()
    {
        await (await StartAsync("first", "original")).DisposeAsync();
        await AnnotateAsync(WellKnown.AutonomousAnnotation, "\"true\"");

        await Assert.ThatAsync(
            () => StartAsync("second", "other"),
            Throws.TypeOf<NodeNameKeptException>().With.Message.Contains("may still be"));
        Assert.That((await FindAsync())!.Status.NodeInfo.BootID, Is.EqualTo("first"));

        await AnnotateAsync(WellKnown.AutonomousAnnotation, "null");
        await using NodeAgentHost successor = await StartAsync("second", "other");
    }

    [Test]
    public async Task Disk_ThatHasMovedToOtherHardware_KeepsItsName()
    {
        await (await StartAsync("first", "original")).DisposeAsync();
        Lease last = await _cluster.Client.GetAsync<Lease>("kube-node-lease", Name);

        await using NodeAgentHost moved = await StartAsync("second", "other");

        Assert.That((await FindAsync())!.Status.NodeInfo.MachineID, Is.EqualTo("other"));
        Lease renewed = await _cluster.Client.GetAsync<Lease>("kube-node-lease", Name);
        Assert.That(renewed.Spec.RenewTime, Is.GreaterThan(last.Spec.RenewTime!));
    }

    private Task<Node?> FindAsync() => _cluster.Client.FindAsync<Node>("", Name);

    private async Task AnnotateAsync(string key, string json) => await _cluster.Client.PatchAsync(
        new Node { Metadata = { Name = Name } },
        Encoding.UTF8.GetBytes($$"""{"metadata":{"annotations":{"{{key}}":{{json}} } } }"""),
        PatchType.Merge);

    private Task<NodeAgentHost> StartAsync(string boot, string machine, TimeProvider? time = null)
    {
        ILogger logger = _log.CreateLogger("Node");
        var pods = new NodePods(_cluster.Informers.For<Pod>());
        NodeAgentOptions options =
            SimulatedNode.Configure(0, _cluster.ClientOf(Name), pods, time ?? new FastTime(), logger);
        NodeSystemInfo system = options.Node.System.Clone();
        (system.BootID, system.MachineID) = (boot, machine);
        return NodeAgentHost.StartAsync(
            options with { MayHaveCopies = true, Node = options.Node with { System = system } });
    }

    /// <summary>Delays pass twenty times as fast, so that a heartbeat comes each half second.</summary>
    private sealed class FastTime : TimeProvider
    {
        private const int Factor = 20;

        public override long TimestampFrequency => base.TimestampFrequency / Factor;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Shorten(dueTime), Shorten(period));

        private static TimeSpan Shorten(TimeSpan delay) => delay > TimeSpan.Zero ? delay / Factor : delay;
    }
}
