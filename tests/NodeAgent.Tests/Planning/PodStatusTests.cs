using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Tests.Planning;

/// <summary>
/// Goal: statuses as upstream reports them. Expected values: kubernetes, pkg/kubelet/status/generate_test.go.
/// </summary>
public sealed class PodStatusTests
{
    private const string Probed =
        "'containers':[{'name':'main','image':'x','readinessProbe':{'exec':{'command':['ask']}}}]";

    [Test]
    public void NewPod_WaitsForItsContainers()
    {
        var node = new PlannedNode(TestPods.Of("'containers':[{'name':'main','image':'sloop:1'}]"));
        PodStatus status = node.Plan().Status;
        Assert.That(ConditionsOf(status), Is.EqualTo(new[]
        {
            "PodReadyToStartContainers False  ",
            "Initialized True  ",
            "Ready False ContainersNotReady containers with unready status: [main]",
            "ContainersReady False ContainersNotReady containers with unready status: [main]",
            "PodScheduled True  ",
        }));
        Assert.That(status.ContainerStatuses![0].State.Waiting!.Reason, Is.EqualTo("ContainerCreating"));
        Assert.That((status.Phase, status.HostIP), Is.EqualTo(("Pending", "192.0.2.1")));
        Assert.That(status.StartTime, Is.EqualTo(TestPods.Start));
    }

    [Test]
    public void RunningPod_IsReady_WhenItsProbeSaysSo()
    {
        var node = new PlannedNode(TestPods.Of(Probed));
        node.Settle();
        ContainerStatus before = node.Status.ContainerStatuses![0];
        Assert.That((before.Started, before.Ready, before.ContainerID), Is.EqualTo(((bool?)true, false, "test://c1")));
        node.Wait(5.5);
        node.State = node.State.With("main", state => state with { Probes = new ProbeResults("c1", null, true, null) });
        node.Settle();
        PodCondition ready = node.Status.Conditions!.Find(condition => condition.Type == "Ready")!;
        PodCondition initialized = node.Status.Conditions!.Find(condition => condition.Type == "Initialized")!;
        Assert.That((ready.Status, ready.LastTransitionTime), Is.EqualTo(("True", TestPods.Start.AddSeconds(5))));
        Assert.That(initialized.LastTransitionTime, Is.EqualTo(TestPods.Start));
        Assert.That(node.Status.PodIPs![0].Ip, Is.EqualTo("10.0.0.1"));
    }

    [Test]
    public void ReadinessGates_KeepAPodUnready()
    {
        var node = new PlannedNode(TestPods.Of(
            "'containers':[{'name':'main','image':'x'}],'readinessGates':[{'conditionType':'tide/high'}]"));
        node.Settle();
        Assert.That(ConditionsOf(node.Status), Does.Contain(
            "Ready False ReadinessGatesNotReady "
            + "corresponding condition of pod readiness gate \"tide/high\" does not exist."));
        node.Status.Conditions!.Add(new PodCondition { Type = "tide/high", Status = "True" });
        node.Settle();
        Assert.That(ConditionsOf(node.Status), Is.SupersetOf(new[] { "tide/high True  ", "Ready True  " }));
    }

    [Test]
    public void FinishedPod_KeepsItsAddress_AndIsCompleted()
    {
        var node = new PlannedNode(TestPods.Of("'containers':[{'name':'main','image':'x'}],'restartPolicy':'Never'"));
        node.Settle();
        node.End("main", 0);
        node.Settle();
        Assert.That(ConditionsOf(node.Status), Is.SupersetOf(new[]
        {
            "Ready False PodCompleted ", "Initialized True PodCompleted ",
        }));
        Assert.That(node.Status.PodIP, Is.EqualTo("10.0.0.1"));
        Assert.That(node.Status.ContainerStatuses![0].State.Terminated!.Reason, Is.EqualTo("Completed"));
    }

    [Test]
    public void FailedStart_IsTheReasonToWait()
    {
        var node = new PlannedNode(TestPods.Of("'containers':[{'name':'main','image':'x'}]"));
        DateTimeOffset retry = TestPods.Start.AddSeconds(10);
        node.State = node.State.With("main", state => state with
        {
            Error = new StartError("ErrImagePull", "no such image", retry)
            {
                Later = new StartError("ImagePullBackOff", "Back-off pulling image \"x\"", retry),
                LaterFrom = TestPods.Start.AddSeconds(5),
            },
        });
        PodPlan first = node.Settle();
        node.Wait(5);
        PodPlan later = node.Settle();
        Assert.That(
            new[] { first, later }.Select(plan => plan.Status.ContainerStatuses![0].State.Waiting!.Reason),
            Is.EqualTo(new[] { "ErrImagePull", "ImagePullBackOff" }));
        Assert.That(new[] { first.ResyncAt, later.ResyncAt }, Is.EqualTo(new[] { retry.AddSeconds(-5), retry }));
    }

    private static string[] ConditionsOf(PodStatus status) =>
        [.. status.Conditions!.Select(
            condition => $"{condition.Type} {condition.Status} {condition.Reason} {condition.Message}")];
}
