using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Tests.Planning;

/// <summary>Goal: which calls a pod's life leads to, in which order. Method: tables of events and steps.</summary>
public sealed class PodPlannerTests
{
    private const string OneContainer = "'containers':[{'name':'main','image':'sloop:1'}]";

    [Test]
    public void NewPod_GetsASandbox_ThenItsContainers()
    {
        var node = new PlannedNode(TestPods.Of("'containers':[{'name':'b','image':'x'},{'name':'a','image':'y'}]"));
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(new[] { "sandbox", "start b 0", "start a 0" }));
        Assert.That(node.Status.Phase, Is.EqualTo("Running"));
    }

    [Test]
    public void Container_InAnUnknownState_IsStoppedBeforeTheNextAttempt()
    {
        var node = new PlannedNode(TestPods.Of(OneContainer));
        node.Settle();
        node.LoseStates();
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(["sandbox", "start main 0", "stop main 30", "start main 1"]));
    }

    [Test]
    public void Container_WhoseSandboxIsLost_IsStopped_AlthoughItIsNeverRestarted()
    {
        var node = new PlannedNode(TestPods.Of($"{OneContainer},'restartPolicy':'Never'"));
        node.Settle();
        node.LoseSandbox();
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(["sandbox", "start main 0", "stop main 30", "stop sandbox"]));
    }

    [Test]
    public void InitContainers_RunInOrder_AndSidecarsStay()
    {
        var node = new PlannedNode(TestPods.Of(
            $"{OneContainer},'initContainers':[{{'name':'first','image':'x'}},"
            + "{'name':'proxy','image':'x','restartPolicy':'Always'},{'name':'last','image':'x'}]"));
        node.Settle();
        node.End("first", 0);
        node.Settle();
        Assert.That(node.Status.Phase, Is.EqualTo("Pending"));
        node.End("last", 0);
        node.Settle();
        Assert.That(
            node.Log,
            Is.EqualTo(new[] { "sandbox", "start first 0", "start proxy 0", "start last 0", "start main 0" }));
        Assert.That(node.Status.Phase, Is.EqualTo("Running"));
        node.Log.Clear();
        node.Delete(20);
        Assert.That(node.Settle().MayDelete);
        Assert.That(node.Log, Is.EqualTo(new[] { "stop main 20", "stop proxy 20 in turn", "stop sandbox" }));
    }

    [Test]
    public void Sidecar_MustHaveStarted_BeforeTheNextBegins()
    {
        var node = new PlannedNode(TestPods.Of(
            $"{OneContainer},'initContainers':[{{'name':'proxy','image':'x','restartPolicy':'Always',"
            + "'startupProbe':{'exec':{'command':['ask']}}}]"));
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(new[] { "sandbox", "start proxy 0" }));
        node.State =
            node.State.With("proxy", state => state with { Probes = new ProbeResults("c1", true, null, null) });
        node.Settle();
        Assert.That(node.Log.Last(), Is.EqualTo("start main 0"));
    }

    [TestCase("Always", 0, "start main 1", "Running")]
    [TestCase("Always", 3, "start main 1", "Running")]
    [TestCase("OnFailure", 3, "start main 1", "Running")]
    [TestCase("OnFailure", 0, "stop sandbox", "Succeeded")]
    [TestCase("Never", 0, "stop sandbox", "Succeeded")]
    [TestCase("Never", 3, "stop sandbox", "Failed")]
    public void EndedContainer_IsRestartedByPolicy(string policy, int exitCode, string step, string phase)
    {
        var node = new PlannedNode(TestPods.Of($"{OneContainer},'restartPolicy':'{policy}'"));
        node.Settle();
        node.End("main", exitCode);
        node.Settle();
        Assert.That((node.Log.Last(), node.Status.Phase), Is.EqualTo((step, phase)));
    }

    [Test]
    public void FailedInitContainer_EndsAPodThatNeverRestarts()
    {
        var node = new PlannedNode(TestPods.Of(
            $"{OneContainer},'restartPolicy':'Never','initContainers':[{{'name':'first','image':'x'}}]"));
        node.Settle();
        node.End("first", 1);
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(new[] { "sandbox", "start first 0", "stop sandbox" }));
        Assert.That(node.Status.Phase, Is.EqualTo("Failed"));
    }

    [Test]
    public void CrashingContainer_PausesLongerEachTime()
    {
        // client-go, util/flowcontrol/backoff.go: at once, then 10 s, doubled up to 5 min.
        var node = new PlannedNode(TestPods.Of(OneContainer));
        node.Settle();
        List<double> pauses = [];
        for (int count = 0; count < 8; count++)
        {
            node.Wait(1);
            node.End("main", 1);
            PodPlan plan = node.Settle();
            double pause = plan.ResyncAt is { } at ? (at - node.Now).TotalSeconds : 0;
            pauses.Add(pause);
            if (pause > 0)
            {
                ContainerStatus status = node.Status.ContainerStatuses![0];
                Assert.That(status.State.Waiting!.Reason, Is.EqualTo("CrashLoopBackOff"));
                Assert.That(status.LastState.Terminated!.ExitCode, Is.EqualTo(1));
                node.Wait(pause);
                node.Settle();
            }
        }

        Assert.That(pauses, Is.EqualTo(new double[] { 0, 10, 20, 40, 80, 160, 300, 300 }));
        Assert.That(node.Status.ContainerStatuses![0].RestartCount, Is.EqualTo(8));
    }

    [Test]
    public void CrashLoop_SaysWhatUpstreamSays()
    {
        var node = new PlannedNode(TestPods.Of(OneContainer));
        node.Settle();
        node.End("main", 1);
        node.Settle();
        node.End("main", 1);
        node.Settle();
        Assert.That(node.Status.ContainerStatuses![0].State.Waiting!.Message, Is.EqualTo(
            "back-off 10s restarting failed container=main pod=sloop_default(uid-sloop)"));
    }

    [Test]
    public void FailedLivenessProbe_RestartsTheContainer()
    {
        var node = new PlannedNode(TestPods.Of(
            "'containers':[{'name':'main','image':'x','livenessProbe':{'exec':{'command':['ask']}}}]"));
        node.Settle();
        node.State =
            node.State.With("main", state => state with { Probes = new ProbeResults("c1", null, null, false) });
        node.Settle();
        Assert.That(node.Log.Skip(2), Is.EqualTo(new[] { "stop main 30", "start main 1" }));
    }

    [Test]
    public void RestartedNode_RunsThePodAgain_InitContainersToo()
    {
        var node = new PlannedNode(TestPods.Of($"{OneContainer},'initContainers':[{{'name':'first','image':'x'}}]"));
        node.Settle();
        node.End("first", 0);
        node.Settle();
        node.Log.Clear();
        node.Restart();
        node.Settle();
        node.End("first", 0);
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(new[] { "stop sandbox", "sandbox", "start first 1", "start main 1" }));
        Assert.That(node.Status.PodIP, Is.EqualTo("10.0.0.2"));
    }

    [Test]
    public void DeletedPod_EndsGracefully_AndLeavesNothing()
    {
        var node = new PlannedNode(TestPods.Of(OneContainer));
        node.Settle();
        node.Delete(7);
        Assert.That(node.Settle().MayDelete);
        node.IsDeleted = true;
        Assert.That(node.Settle().IsOver);
        Assert.That(node.Log.Skip(2), Is.EqualTo(new[] { "stop main 7", "stop sandbox" }));
    }

    [Test]
    public void FinishedPod_WhoseSandboxEndedByItself_GivesItsAddressBack()
    {
        var node = new PlannedNode(TestPods.Of($"{OneContainer},'restartPolicy':'Never'"));
        node.Settle();
        node.Restart();
        node.Settle();
        Assert.That(node.Status.Phase, Is.EqualTo("Failed"));
        Assert.That(node.Log, Is.EqualTo(["sandbox", "start main 0", "stop sandbox"]));
    }

    [Test]
    public void Volumes_ComeFirst_StayUpToDate_AndGoLast()
    {
        var node = new PlannedNode(TestPods.Of(OneContainer)) { KeepsFiles = true };
        Assert.That(node.Settle().ResyncAt, Is.EqualTo(TestPods.Start.AddSeconds(60)));
        node.Wait(60);
        node.Settle();
        node.Delete(1);
        node.Settle();
        node.IsDeleted = true;
        node.Settle();
        string[] steps =
            ["volumes", "sandbox", "start main 0", "volumes", "stop main 1", "stop sandbox", "remove volumes"];
        Assert.That(node.Log, Is.EqualTo(steps));
    }

    [Test]
    public void KilledAgent_StartsNothingTwice([Range(1, 9)] int steps)
    {
        var node = new PlannedNode(TestPods.Of(
            "'containers':[{'name':'a','image':'x'},{'name':'b','image':'x'}],'initContainers':["
            + "{'name':'first','image':'x'},{'name':'proxy','image':'x','restartPolicy':'Always'}]"))
        {
            KeepsFiles = true,
            KilledAfter = steps,
        };
        node.Settle();
        node.End("first", 0);
        node.Settle();
        Assert.That(node.Log.Where(static step => step != "volumes"), Is.EqualTo(new[]
        {
            "sandbox", "start first 0", "start proxy 0", "start a 0", "start b 0",
        }));
    }

    [TestCase("Always")]
    [TestCase("Never")]
    public void PodThatHasRunTooLong_Fails(string restart)
    {
        var node = new PlannedNode(TestPods.Of(
            $"{OneContainer},'activeDeadlineSeconds':60,'restartPolicy':'{restart}'"));
        Assert.That(node.Settle().ResyncAt, Is.EqualTo(TestPods.Start.AddSeconds(60)));
        node.Wait(60);
        node.Settle();
        Assert.That((node.Status.Phase, node.Status.Reason), Is.EqualTo(("Failed", "DeadlineExceeded")));
        Assert.That(node.Log.Last(), Is.EqualTo("stop sandbox"));
    }
}
