using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Tests.Planning;

/// <summary>Goal: what changes while a pod runs, the clock among it, leads to the kubelet's calls.</summary>
public sealed class ChangingPodTests
{
    private const string Main = "'containers':[{'name':'main','image':'x'}]";
    private const string Sidecar = "{'name':'proxy','image':'x','restartPolicy':'Always'}";
    private const string Sized = "'containers':[{'name':'main','image':'x','resources':{'limits':{'memory':'1Gi'}}";

    [Test]
    public void NewImage_RestartsTheContainer([Values("Always", "Never")] string policy, [Values] bool isNewAgent)
    {
        PlannedNode node = Running($"{Main},'restartPolicy':'{policy}'");
        if (isNewAgent)
        {
            node.State = PodWorkerState.Empty;
        }

        node.Change(static container => container.Image = "y");
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(new[] { "stop main 30", "start main 1" }));
    }

    [Test]
    public void StrandedPod_GetsANewSandbox_AndItsAddress()
    {
        PlannedNode node = Running(Main);

        node.Stranded = "s0";
        node.Settle();

        Assert.That(
            node.Log.Distinct(), Is.EqualTo(new[] { "stop main 30", "stop sandbox", "sandbox", "start main 1" }));
        Assert.That(node.Status.PodIP, Is.EqualTo("10.0.0.2"));
    }

    [Test]
    public void NewImage_EndsThePauseOfACrashLoop()
    {
        PlannedNode node = Crashed();
        node.Change(static container => container.Image = "y");
        node.Settle();
        Assert.That(node.Log.Last(), Is.EqualTo("start main 2"));
    }

    [TestCase("NotRequired", "resize [main]")]
    [TestCase("RestartContainer", "stop main 30", "resize []", "start main 1")]
    public void GrantedResize_ChangesTheContainer_AsItsPolicySays(string policy, params string[] steps)
    {
        PlannedNode node = Running(
            $"{Sized},'resizePolicy':[{{'resourceName':'memory','restartPolicy':'{policy}'}}]}}]");
        node.Change(static container => container.Resources.Limits!["memory"] = Quantity.Parse("2Gi"));
        node.Settle();
        Assert.That((node.Log.Count, LimitIn(node.Status)), Is.EqualTo((0, "1Gi")), "not granted yet");

        node.State = Allocation.Grant(node.Pod, node.State);
        PodStatus between = node.Plan().Status;
        Assert.That((LimitIn(between), between.Conditions![0].Type), Is.EqualTo(("1Gi", "PodResizeInProgress")));

        node.Settle();
        Assert.That(node.Log, Is.EqualTo(steps));
        Assert.That((LimitIn(node.Status), node.Status.Conditions!.Count), Is.EqualTo(("2Gi", 5)));
    }

    [Test]
    public void Resize_WhileNoAgentRuns_IsNotTakenForDone()
    {
        PlannedNode node = Running($"{Sized}}}]");
        node.State = PodWorkerState.Empty;
        node.Change(static container => container.Resources.Limits!["memory"] = Quantity.Parse("2Gi"));
        node.Settle();
        Assert.That(LimitIn(node.Status), Is.EqualTo("1Gi"));
    }

    [Test]
    public void Sidecar_EndsOnce_WhenTheMainContainerHas()
    {
        PlannedNode node = Running($"{Main},'restartPolicy':'Never','initContainers':[{Sidecar}]");
        node.End("main", 0);
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(new[] { "stop proxy 30 in turn", "stop sandbox" }));
    }

    [Test]
    public void Sidecar_IsNotStartedAgain_AfterAnInitContainerFailed()
    {
        PlannedNode node = Running(
            $"{Main},'restartPolicy':'Never','initContainers':[{Sidecar},{{'name':'first','image':'x'}}]");
        node.End("first", 1);
        node.End("proxy", 0);
        Assert.That(node.Plan().Steps, Is.All.InstanceOf<PodStep.StopSandbox>());
    }

    [Test]
    public void EndedPod_KeepsItsStatus_WhenItIsDeleted()
    {
        PlannedNode node = Running($"{Main},'restartPolicy':'Never'");
        node.End("main", 0);
        node.Settle();
        node.Delete(0);
        node.Pod.Metadata.Generation++;
        Assert.That(node.Plan().Status.ObservedGeneration, Is.EqualTo(1));
    }

    [Test]
    public void SetClock_ChangesNoPause([Values(-8, 8)] int hours)
    {
        PlannedNode node = Crashed();
        node.ClockError = TimeSpan.FromHours(hours);
        Assert.That(node.Settle().ResyncAt, Is.EqualTo(node.Now.AddSeconds(10)));
    }

    [Test]
    public void SetClock_ChangesNoDeadline([Values(-8, 8)] int hours)
    {
        PlannedNode node = Running($"{Main},'activeDeadlineSeconds':60");
        node.ClockError = TimeSpan.FromHours(hours);
        Assert.That(node.Settle().ResyncAt, Is.EqualTo(node.Now.AddSeconds(60)));
    }

    private static PlannedNode Running(string spec)
    {
        var node = new PlannedNode(TestPods.Of(spec));
        node.Settle();
        node.Log.Clear();
        return node;
    }

    /// <summary>In its first pause, of ten seconds.</summary>
    private static PlannedNode Crashed()
    {
        PlannedNode node = Running(Main);
        node.End("main", 1);
        node.Settle();
        node.End("main", 1);
        node.Settle();
        return node;
    }

    private static string LimitIn(PodStatus status) =>
        status.ContainerStatuses![0].Resources!.Limits!["memory"].ToString();
}
