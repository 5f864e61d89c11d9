using System.Text;
using Keelson.NodeAgent.Admission;

namespace Keelson.NodeAgent.Tests.Admission;

/// <summary>Goal: a node refuses what upstream's refuses, in the same words.</summary>
public sealed class NodeFitTests
{
    private const string Plain = "'containers':[{'name':'main','image':'x'}]";

    [TestCase("'cpu':'1500m'", "OutOfcpu", "cpu, requested: 1500, used: 1000, capacity: 2000")]
    [TestCase("'memory':'2Gi'", "OutOfmemory", "memory, requested: 2147483648, used: 0, capacity: 1073741824")]
    [TestCase(
        "'ephemeral-storage':'2'",
        "OutOfephemeral-storage",
        "ephemeral-storage, requested: 2, used: 0, capacity: 1")]
    [TestCase(
        "'ship.example/oar':'3'", "OutOfship.example/oar", "ship.example/oar, requested: 3, used: 0, capacity: 2")]
    [TestCase("'hugepages-2Mi':'2Mi'", "OutOfhugepages-2Mi", "hugepages-2Mi, requested: 2097152, used: 0, capacity: 0")]
    public void MissingResource_IsNamed_WithNumbers(string requests, string reason, string numbers)
    {
        Rejection misfit = Check(Requesting("new", requests), Requesting("old", "'cpu':'1'"))[0];
        Assert.That((misfit.Reason, misfit.Message), Is.EqualTo(
            (reason, $"Node didn't have enough resource: {numbers}")));
    }

    [TestCase("cpu", "100P")]
    [TestCase("memory", "100E")]
    public void AmountBeyondAllNodes_IsRefused(string resource, string amount)
    {
        Pod Greedy(string name) => Requesting(name, $"'{resource}':'{amount}'");
        Assert.That(Check(Greedy("new"), Greedy("old"), Greedy("older"))[0].Reason, Is.EqualTo($"OutOf{resource}"));
    }

    [Test]
    public void NodeTakesSoManyPods()
    {
        Pod[] others = [TestPods.Of("a", Plain), TestPods.Of("b", Plain), TestPods.Of("c", Plain)];
        Assert.That(Check(TestPods.Of(Plain), others[..2]), Is.Empty);
        Assert.That(Check(TestPods.Of(Plain), others)
            .Select(static rejection => (rejection.Reason, rejection.Message)), Is.EqualTo(new[]
        {
            ("OutOfpods", "Node didn't have enough resource: pods, requested: 1, used: 3, capacity: 3"),
        }));
    }

    [TestCase("'nodeSelector':{'deck':'lower'}", "NodeAffinity", "node(s) didn't match Pod's node affinity/selector")]
    [TestCase(
        "'tolerations':[{'key':'fire','operator':'Exists','effect':'NoSchedule'}]",
        "TaintToleration",
        "node(s) had taints that the pod didn't tolerate")]
    [TestCase("'nodeName':'quay'", "NodeName", "node(s) didn't match the requested node name")]
    public void BrokenRule_IsNamed(string spec, string rule, string why)
    {
        Rejection misfit = Check(TestPods.Of($"{Plain},{spec}"), node: Burning())[0];
        Assert.That((misfit.Reason, misfit.Message), Is.EqualTo((rule, $"Predicate {rule} failed: {why}")));
    }

    [TestCase("", "NodePorts")]
    [TestCase(",'hostIP':'192.0.2.7'", "NodePorts")]
    [TestCase(",'protocol':'UDP'", "")]
    public void PortOfTheNode_IsTakenOnce(string more, string reason)
    {
        Pod With(string name, string port) => TestPods.Of(
            name, $"'containers':[{{'name':'main','image':'x','ports':[{{'containerPort':80,'hostPort':80{port}}}]}}]");
        Assert.That(
            Check(With("new", more), With("old", "")).Select(static rejection => rejection.Reason),
            Is.EqualTo(reason.Length > 0 ? new[] { reason } : []));
    }

    [Test]
    public void StaticPod_IgnoresTaints()
    {
        Assert.That(NodeFit.Check(TestPods.Of(Plain), isStatic: true, Burning(), []), Is.Empty);
        Assert.That(NodeFit.Check(TestPods.Of(Plain), isStatic: false, Burning(), []), Has.Count.EqualTo(1));
    }

    [TestCase("'os':{'name':'windows'}", "PodOSNotSupported")]
    [TestCase("'securityContext':{'supplementalGroupsPolicy':'Strict'}", "SupplementalGroupsPolicyNotSupported")]
    public void Unsupported_IsRefused(string spec, string reason) =>
        Assert.That(Check(TestPods.Of($"{Plain},{spec}"))[0].Reason, Is.EqualTo(reason));

    private static IReadOnlyList<Rejection> Check(Pod pod, params Pod[] others) => Check(pod, null, others);

    private static IReadOnlyList<Rejection> Check(Pod pod, Node? node, params Pod[] others) =>
        NodeFit.Check(pod, isStatic: false, node ?? Pier(), others);

    private static Pod Requesting(string name, string requests) => TestPods.Of(
        name, $"'containers':[{{'name':'main','image':'x','resources':{{'requests':{{{requests}}}}}}}]");

    private static Node Burning()
    {
        Node node = Pier();
        node.Spec.Taints = [new Taint { Key = "fire", Effect = "NoExecute" }];
        return node;
    }

    private static Node Pier() => (Node)ObjectJson.Read(Node.Definition, Encoding.UTF8.GetBytes("""
        {"metadata":{"name":"pier","labels":{"deck":"upper"}},"status":{"allocatable":{
        "cpu":"2","memory":"1Gi","ephemeral-storage":"1","pods":"3","ship.example/oar":"2"}}}
        """));
}
