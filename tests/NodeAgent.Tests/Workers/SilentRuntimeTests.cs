using System.Net.Sockets;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Nodes;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Tests.Configs;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>Goal: a node waits as long as the kubelet does for a runtime that does not respond.</summary>
public sealed class SilentRuntimeTests
{
    [TestCase(0, 120)]
    [TestCase(30, 150)]
    public async Task Stop_ThatHangs_FailsAfterItsGracePeriodAndTheTimeout(int grace, int seconds)
    {
        string path = Path.Combine(Path.GetTempPath(), $"keelson-{Guid.NewGuid():N}.sock");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        var time = new VirtualTime();
        using var runtime = new CriRuntime(path, time);
        Task stopping = runtime.StopContainerAsync("1", TimeSpan.FromSeconds(grace), default);
        Assert.That(time.RunNextTimer());
        await Assert.ThatAsync(
            () => stopping, Throws.TypeOf<RuntimeException>().With.Message.EqualTo("context deadline exceeded"));
        Assert.That(time.Passed, Is.EqualTo(TimeSpan.FromSeconds(seconds)));
    }

    [TestCase("ContainerdHasNoDeprecationWarnings", "")]
    [TestCase("RuntimeReady", "container runtime not ready: RuntimeReady=false reason:r message:m")]
    [TestCase("NetworkReady", "container runtime network not ready: NetworkReady=false reason:r message:m")]
    public void Condition_ThatIsFalse_Counts_OnlyIfItIsRequired(string type, string error)
    {
        var condition = new Cri.Messages.RuntimeCondition { Type = type, Reason = "r", Message = "m" };
        Assert.That(CriResponses.ErrorOf(new() { Status = new() { Conditions = { condition } } }), Is.EqualTo(error));
    }

    [Test]
    public async Task Process_ThatIsNoContainerd_IsNotRun()
    {
        string path = Path.Combine(Path.GetTempPath(), $"keelson-{Guid.NewGuid():N}.sock");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();

        PullSettings settings =
            await new ContainerdProcess(path, TimeProvider.System).ReadPullSettingsAsync("2", default);

        Assert.That(settings.Obstacle, Does.Contain("no containerd of root").And.Contain("--registry-hosts-dir"));
    }

    [Test]
    public async Task Call_WhileTheRuntimeIsStopped_NamesItsSocket()
    {
        using var runtime = new CriRuntime("/no/such.sock", TimeProvider.System);
        await Assert.ThatAsync(
            () => runtime.ListUsageAsync(default),
            Throws.TypeOf<RuntimeException>()
                .With.Message.EqualTo("dial unix /no/such.sock: connect: no such file or directory"));
    }

    [Test]
    [Category("Long")]
    public async Task Node_StaysReady_WhileItsRuntimeRestarts()
    {
        await using RecordingNode node = await RecordingNode.StartAsync();
        var time = new VirtualTime();
        AgentContext agent = node.NewAgent() with
        {
            Clock = new SteadyClock(time),
            Runtime = ScriptedRuntime.Of((call, _) => call switch
            {
                _ when time.Passed > TimeSpan.Zero => throw new RuntimeException("refused"),
                nameof(IContainerRuntime.StatusAsync) => Task.FromResult(""),
                _ => Task.FromResult<IReadOnlyList<RuntimeImage>>([]),
            }),
        };
        var reports = new NodeReports(agent, MachineDescription.Read(["127.0.0.1"])) { OnNodeRead = static _ => { } };
        List<string> states = [];
        for (int round = 0; round < 3; round++, time.Pass(TimeSpan.FromSeconds(20)))
        {
            await reports.RegisterAsync(default);
            states.Add(
                agent.Node.Latest.Status.Conditions!.Find(static condition => condition.Type == "Ready")!.Status);
        }

        Assert.That(states, Is.EqualTo(["True", "True", "False"]));
    }
}
