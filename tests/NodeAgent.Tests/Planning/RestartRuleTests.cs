using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Tests.Planning;

/// <summary>
/// Goal: a container's own policy and rules decide over its pod's, and a pod's own resources can change.
/// </summary>
public sealed class RestartRuleTests
{
    private const string Init = "'initContainers':[{'name':'setup','image':'x'}]";

    [TestCase(42, "Running", "start main 1")]
    [TestCase(1, "Failed", "stop sandbox")]
    public void Rule_RestartsAContainer_ForItsExitCodesOnly(int exitCode, string phase, string step)
    {
        PlannedNode node = Running($"'containers':[{{'name':'main','image':'x',{Rule("Restart")}}}]");
        node.End("main", exitCode);
        node.Settle();
        Assert.That((node.Status.Phase, node.Log.Single()), Is.EqualTo((phase, step)));
    }

    [Test]
    public void Container_ThatAlwaysRestarts_DoesSoInAPodThatNeverDoes_AlsoAfterAReboot()
    {
        PlannedNode node = Running("'restartPolicy':'Never','containers':[{'name':'once','image':'x'},"
            + "{'name':'again','image':'x','restartPolicy':'Always'}]");
        node.Restart();
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(["stop sandbox", "sandbox", "start again 1"]));
    }

    [Test]
    public void InitContainer_ThatNeverRestarts_FailsAPodThatAlwaysDoes()
    {
        PlannedNode node = Running(
            "'containers':[{'name':'main','image':'x'}],'initContainers':[{'name':'setup','image':'x',"
            + "'restartPolicy':'Never'}]");
        node.End("setup", 1);
        node.Settle();
        Assert.That((node.Status.Phase, node.Log.Single()), Is.EqualTo(("Failed", "stop sandbox")));
    }

    [Test]
    public void RestartOfAll_BeginsWithTheInitContainers_InTheSameSandbox([Values] bool isAgentLost)
    {
        PlannedNode node = Running($"'restartPolicy':'Never',{Init},'containers':[{{'name':'worker','image':'x'}},"
            + $"{{'name':'watcher','image':'x',{Rule("RestartAllContainers")}}}]");
        node.End("setup", 0);
        node.Settle();
        node.Log.Clear();
        node.Wait(1);

        node.End("watcher", 42);
        node.Settle();
        Assert.That((node.Status.Phase, IsRestarting(node)), Is.EqualTo(("Running", true)));
        if (isAgentLost)
        {
            node.State = PodWorkerState.Empty;
        }

        node.End("setup", 0);
        node.Settle();

        Assert.That(node.Log, Is.EqualTo(["stop worker 0", "start setup 1", "start worker 1", "start watcher 1"]));
        Assert.That((node.Status.Phase, IsRestarting(node)), Is.EqualTo(("Running", false)));
    }

    [Test]
    public void Resize_OfThePod_ReachesTheContainersThatHaveItsLimit()
    {
        PlannedNode node = Running("'resources':{'limits':{'memory':'1Gi'}},'containers':[{'name':'free','image':'x'},"
            + "{'name':'bound','image':'x','resources':{'limits':{'memory':'1Mi'}}}]");
        node.Pod = node.Pod.Clone();
        node.Pod.Spec.Resources!.Limits!["memory"] = Quantity.Parse("2Gi");
        node.Settle();
        Assert.That((node.Log.Count, $"{node.Status.Resources!.Limits!["memory"]}"), Is.EqualTo((0, "1Gi")));

        node.State = Allocation.Grant(node.Pod, node.State);
        node.Settle();
        Assert.That(
            (node.Log.Single(), $"{node.Status.Resources!.Limits!["memory"]}"), Is.EqualTo(("resize [free]", "2Gi")));
    }

    [Test]
    public void Resize_ThatGivesThePodItsFirstLimit_IsCarriedOutOnceGranted([Values] bool agentRestarts)
    {
        PlannedNode node = Running("'containers':[{'name':'main','image':'x','resources':{'requests':{'cpu':'1'}}}]");
        node.Pod = node.Pod.Clone();
        (node.Pod.Status.ObservedGeneration, node.Pod.Metadata.Generation) = (1, 2);
        node.Pod.Spec.Resources = new() { Limits = new() { ["memory"] = Quantity.Parse("2Gi") } };
        for (int round = 0; round < 2; round++)
        {
            if (agentRestarts)
            {
                node.State = PodWorkerState.Empty;
            }

            node.Settle();
            Assert.That(node.Status.Resources?.Limits, Is.Null);
        }

        node.State = Allocation.Grant(node.Pod, node.State);
        node.Settle();
        Assert.That(
            (node.Log.Single(), $"{node.Status.Resources!.Limits!["memory"]}"), Is.EqualTo(("resize [main]", "2Gi")));
    }

    [Test]
    public void Resize_ReachesAnInitContainer_ThatRuns()
    {
        PlannedNode node = Running($"{Init},'containers':[{{'name':'main','image':'x'}}]");
        node.Pod = node.Pod.Clone();
        node.Pod.Spec.InitContainers![0].Resources.Requests = new() { ["cpu"] = Quantity.Of(1) };
        node.State = Allocation.Grant(node.Pod, node.State);
        node.Settle();
        Assert.That(node.Log, Is.EqualTo(["resize [setup]"]));
    }

    private static bool IsRestarting(PlannedNode node) =>
        node.Status.Conditions!.Single(
            static condition => condition.Type == "AllContainersRestarting").Status == "True";

    private static string Rule(string action) =>
        $"'restartPolicy':'Never','restartPolicyRules':[{{'action':'{action}','exitCodes':{{'operator':'In',"
        + "'values':[42]}}]";

    private static PlannedNode Running(string spec)
    {
        var node = new PlannedNode(TestPods.Of(spec));
        node.Settle();
        node.Log.Clear();
        return node;
    }
}
