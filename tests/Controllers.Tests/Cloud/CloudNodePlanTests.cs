using Keelson.Controllers.Cloud;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Cloud;

/// <summary>
/// Goal: a node takes pods only when its cloud has described it, and goes only when its machine surely has.
/// </summary>
public sealed class CloudNodePlanTests
{
    private static readonly CloudMachine Machine = new("test://pier")
    {
        Zone = "north-1",
        Addresses =
            [new() { Type = "ExternalIP", Address = "192.0.2.9" }, new() { Type = "InternalIP", Address = "10.0.0.9" }],
    };

    [TestCase("new ready", "on", "test://pier north-1 [192.0.2.9 10.0.0.9 pier] []", "Synced")]
    [TestCase("new ready 10.0.0.9", "on", "test://pier north-1 [10.0.0.9 192.0.2.9 pier] []", "Synced")]
    [TestCase("new ready 10.0.0.8", "on", "  [10.0.0.1 pier] [uninitialized]", "FailedToSync")]
    [TestCase("new", "gone", "  [10.0.0.1 pier] [uninitialized]", "FailedToSync")]
    [TestCase("new", "silent", "  [10.0.0.1 pier] [uninitialized]", "FailedToSync")]
    [TestCase("ready", "on", " north-1 [10.0.0.1 pier] []", "")]
    [TestCase("", "gone", "  [10.0.0.1 pier] []", "")]
    [TestCase("known", "off", "test://pier north-1 [192.0.2.9 10.0.0.9 pier] [shutdown]", "")]
    [TestCase("known ready shutdown", "off", "test://pier north-1 [192.0.2.9 10.0.0.9 pier] []", "")]
    [TestCase("known ready", "gone", "test://pier  [10.0.0.1 pier] []", "")]
    [TestCase("known", "silent", "test://pier  [10.0.0.1 pier] []", "")]
    [TestCase("known", "gone", "deleted", "DeletingNode")]
    public void Node_EndsAsItsCloudSays(string state, string machine, string expected, string events)
    {
        CloudResult<CloudMachine?> response = machine switch
        {
            "gone" => new(null),
            "silent" => new(null, "no answer"),
            _ => new(Machine with { IsOff = machine == "off" }),
        };
        Node? node = NodeOf(state.Split(' '));
        HashSet<string> told = [];
        for (int round = 0; node is not null; round++)
        {
            Plan plan = CloudNodePlan.Of(node, response);
            told.UnionWith(PlanText.EventsOf(plan).Select(static line => line.Split(' ')[1]));
            if (plan.Writes is not [var write])
            {
                break;
            }

            Assert.That(round, Is.LessThan(2));
            node = write is Write.Delete ? null : (Node)write.Target;
        }

        Assert.That((Describe(node), string.Join(' ', told)), Is.EqualTo((expected, events)));
    }

    private static string Describe(Node? node) => node is null ? "deleted"
        : $"{node.Spec.ProviderID} {node.Metadata.Labels?.GetValueOrDefault("topology.kubernetes.io/zone")} "
            + $"[{string.Join(' ', node.Status.Addresses!.Select(static address => address.Address))}] "
            + $"[{string.Join(' ', node.Spec.Taints!.Select(static taint => taint.Key.Split('/')[1]))}]";

    private static Node NodeOf(string[] state) => new()
    {
        Metadata =
        {
            Name = "pier",
            Annotations =
                state.Where(static word => word.StartsWith('1')).ToDictionary(static _ => CloudNames.ProvidedAddress),
        },
        Spec =
        {
            ProviderID = state.Contains("known") ? Machine.Id : "",
            Taints =
            [
                .. state.Where(static word => word is "new" or "shutdown").Select(static word => new Taint
                {
                    Key = word == "new" ? CloudNames.Uninitialized : "node.cloudprovider.kubernetes.io/shutdown",
                }),
            ],
        },
        Status =
        {
            Addresses =
                [new() { Type = "InternalIP", Address = "10.0.0.1" }, new() { Type = "Hostname", Address = "pier" }],
            Conditions = [new() { Type = "Ready", Status = state.Contains("ready") ? "True" : "Unknown" }],
        },
    };
}
