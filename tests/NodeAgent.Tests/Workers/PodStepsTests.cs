using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Isolation;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Tests.Configs;
using Keelson.NodeAgent.Workers;
using Keelson.Objects.NodeV1;

namespace Keelson.NodeAgent.Tests.Workers;

/// <summary>
/// Goal: what was found or set for a pod's sandbox is not looked up or written again for each container, and no
/// control group outlives its pod. Method: a simulated runtime, and plain folders for control groups.
/// </summary>
[Category("Long")]
public sealed class PodStepsTests
{
    private RecordingNode _node = null!;
    private AgentContext _agent = null!;
    private PodSteps _steps = null!;
    private PodWorkerState _state = null!;

    private string MemoryLimitFile =>
        Path.Combine(_agent.Settings.DataDirectory, "pods-group/besteffort/poduid-sloop/memory.max");

    [SetUp]
    public async Task StartAsync()
    {
        _node = await RecordingNode.StartAsync();
        AgentContext agent = _node.NewAgent();
        var machine = new MachineSupport { HasUnifiedCgroups = true };
        _agent = agent with { Cgroups = new PodCgroups("/pods-group", machine, null, agent.Settings.DataDirectory) };
        _state = PodWorkerState.Empty;
        _steps = new PodSteps(_agent, change => _state = change(_state));
    }

    [TearDown]
    public async Task StopAsync() => await _node.DisposeAsync();

    [Test]
    public async Task Container_StartsInItsSandbox_WhenTheRuntimeClassIsGone()
    {
        RuntimeClass kind = await _agent.Client.CreateAsync(
            new RuntimeClass { Metadata = { Name = "sandboxed" }, Handler = "runsc" });
        Pod pod = TestPods.Of("'containers':[{'name':'main','image':'x'}],'runtimeClassName':'sandboxed'");
        await RunAsync(pod, new PodStep.RunSandbox(0));
        await _agent.Client.DeleteAsync(kind);
        await StartContainerAsync(pod, 0);
    }

    [Test]
    public async Task Container_WaitsForTheServices_OfItsEnvironment()
    {
        var asked = new TaskCompletionSource();
        var filled = new TaskCompletionSource();
        Task WaitAsync(CancellationToken cancellation)
        {
            asked.SetResult();
            return filled.Task;
        }

        _steps = new PodSteps(_agent with { WaitForServices = WaitAsync }, change => _state = change(_state));
        await RunAsync(Limited(1000), new PodStep.RunSandbox(0));
        Task starting = StartContainerAsync(Limited(1000), 0);
        await Task.WhenAny(asked.Task, starting);
        Assert.That(await _agent.Runtime.ListContainersAsync("", default), Is.Empty);
        filled.SetResult();
        await starting;
    }

    [Test]
    public async Task Container_WhosePoliciesAreNotApplied_IsNotCreated_AndSaysWhy()
    {
        AgentContext agent = _agent with { IsolatePod = static (_, _, _) => throw new OperationCanceledException() };
        _steps = new PodSteps(agent, change => _state = change(_state));
        await RunAsync(Limited(1000), new PodStep.RunSandbox(0));
        await RunAsync(Limited(1000), new PodStep.StartContainer("main", 0, default));
        Assert.That(await _agent.Runtime.ListContainersAsync("", default), Is.Empty);
        Assert.That(_state["main"].Error?.Message, Does.Contain("network policies"));
    }

    [Test]
    public async Task Group_IsWrittenAgain_OnlyForOtherLimits_OrAnotherSandbox()
    {
        await RunAsync(Limited(1000), new PodStep.RunSandbox(0));
        File.Delete(MemoryLimitFile);
        await StartContainerAsync(Limited(1000), 0);
        Assert.That(File.Exists(MemoryLimitFile), Is.False);

        await RunAsync(Limited(2000), new PodStep.Resize([]));
        Assert.That(await File.ReadAllTextAsync(MemoryLimitFile), Is.EqualTo("2000"));
        await StartContainerAsync(Limited(1000), 1);
        Assert.That(await File.ReadAllTextAsync(MemoryLimitFile), Is.EqualTo("1000"), "resized while it did not run");

        File.Delete(MemoryLimitFile);
        await RunAsync(Limited(1000), new PodStep.RunSandbox(1));
        Assert.That(await File.ReadAllTextAsync(MemoryLimitFile), Is.EqualTo("1000"));
    }

    [Test]
    public async Task Worker_ThatIsStopped_TakesNoFurtherStep()
    {
        Pod pod = Limited(1000);
        // The node has taken the pod: no step waits for the API server.
        pod.Status.StartTime = TestPods.Start;
        var worker = new PodWorker(_agent, new PodReporter(_agent), new PodAdmission(_agent), pod, isDeleted: false);
        await Assert.ThatAsync(
            () => worker.RunAsync(new CancellationToken(canceled: true)),
            Throws.InstanceOf<OperationCanceledException>());
        Assert.That((await RuntimePod.ReadAsync(_agent.Runtime, pod.Metadata.Uid, default)).Sandboxes, Is.Empty);
    }

    [Test]
    public async Task Group_ThatIsBusy_IsTriedAgain_AndGoesWithThoseThatTheRuntimeLeftInIt()
    {
        string group = Path.GetDirectoryName(MemoryLimitFile)!;
        // A file keeps a folder as a process keeps a group.
        string process = Path.Combine(Directory.CreateDirectory(Path.Combine(group, "container")).FullName, "process");
        await File.WriteAllTextAsync(process, "");
        await Assert.ThatAsync(
            () => RunAsync(Limited(1000), new PodStep.RemoveVolumes()), Throws.InstanceOf<IOException>());
        Assert.That(_state.Volumes?.AreRemoved, Is.Not.True, "or else the next plan is the end");

        File.Delete(process);
        await RunAsync(Limited(1000), new PodStep.RemoveVolumes());
        Assert.That(group, Does.Not.Exist);
    }

    [TestCase(nameof(IContainerRuntime.RunPodSandboxAsync))]
    [TestCase(nameof(IContainerRuntime.StartContainerAsync))]
    public async Task Start_ThatIsCalledOff_WaitsForTheRuntime_ButNotForEver(string call)
    {
        var time = new VirtualTime();
        (IContainerRuntime runtime, Task<CancellationToken> asked) = StalledRuntime.Over(_agent.Runtime, call);
        _steps = new PodSteps(_agent with { Runtime = runtime, Time = time }, change => _state = change(_state));
        using var deletion = new CancellationTokenSource();
        async Task StartPodAsync()
        {
            await RunAsync(Limited(1000), new PodStep.RunSandbox(0), deletion.Token);
            await RunAsync(Limited(1000), new PodStep.StartContainer("main", 0, default), deletion.Token);
        }

        Task starting = StartPodAsync();
        CancellationToken ofCall = await asked;
        Assert.That(time.RunNextTimer(), Is.False, "a start that is wanted has all the time");
        await deletion.CancelAsync();
        Assert.That(ofCall.IsCancellationRequested, Is.False, "the runtime would make groups after their removal");
        Assert.That(time.RunNextTimer(), Is.True);
        await Assert.ThatAsync(() => starting, Throws.InstanceOf<OperationCanceledException>());
    }

    private static Pod Limited(int bytes) =>
        TestPods.Of($"'containers':[{{'name':'main','image':'x','resources':{{'limits':{{'memory':'{bytes}'}}}}}}]");

    private async Task StartContainerAsync(Pod pod, int attempt)
    {
        await RunAsync(pod, new PodStep.StartContainer("main", attempt, default));
        Assert.That(_state["main"].Error, Is.Null);
    }

    private async Task RunAsync(Pod pod, PodStep step, CancellationToken cancellation = default)
    {
        var now = new PodSituation
        {
            Pod = pod,
            Runtime = await RuntimePod.ReadAsync(_agent.Runtime, pod.Metadata.Uid, default),
            State = _state,
            Now = _agent.Clock.Now,
            WallTime = TestPods.Start,
        };
        await _steps.RunAsync(now, [step], cancellation);
    }
}
