using Keelson.Base;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Cloud;

/// <summary>
/// Copies the cloud's data about a machine to its node, and deletes the node when its machine is gone
/// (k8s.io/cloud-provider, controllers/node and controllers/nodelifecycle).
/// </summary>
internal static class CloudNodePlan
{
    private const string Shutdown = "node.cloudprovider.kubernetes.io/shutdown";

    private static readonly TimeSpan Refresh = TimeSpan.FromMinutes(5);

    public static Plan Of(Node node, CloudResult<CloudMachine?> result)
    {
        bool isReady = NodeStates.IsReady(node);
        bool isNew = node.Spec.Taints?.Exists(static taint => taint.Key == CloudNames.Uninitialized) == true;
        var plan = new Plan
        {
            RequeueAfter = isReady && !isNew && result.Error is null ? Refresh : RetryDelays.AfterLastingFailure,
        };
        if (result.Value is not { } machine)
        {
            string why = result.Error ?? "the cloud has no such machine";
            return isNew ? plan with { Events = [PlannedEvent.Warning(node, "FailedToSync", why)] }
                : isReady || result.Error is not null || node.Spec.ProviderID.Length == 0 ? plan
                : plan with { Writes = [Delete(node)] };
        }

        // The agent of any other node reports addresses itself.
        if (isNew || node.Spec.ProviderID.Length > 0)
        {
            Node addressed = node.Clone();
            if (SetAddresses(addressed, machine) is { } error)
            {
                return plan with { Events = [PlannedEvent.Warning(node, "FailedToSync", error)] };
            }

            if (!addressed.DeepEquals(node))
            {
                return plan with { Writes = [new Write.UpdateStatus(addressed)] };
            }
        }

        Node described = Describe(node.Clone(), machine, isNew, isOff: !isReady && machine.IsOff);
        PlannedEvent? done = isNew ? PlannedEvent.Normal(node, "Synced", "Node synced successfully") : null;
        return described.DeepEquals(node) ? plan : plan with { Writes = [new Write.Update(described) { Done = done }] };
    }

    private static Write.Delete Delete(Node node) => new(node)
    {
        IsOfThisVersion = true,
        Done = PlannedEvent.Normal(
            node,
            "DeletingNode",
            $"Deleting node {node.Metadata.Name} because it does not exist in the cloud provider"),
    };

    /// <returns>Why the cloud's addresses cannot be the node's; else null.</returns>
    private static string? SetAddresses(Node node, CloudMachine machine)
    {
        string[] own = node.Metadata.Annotations?.GetValueOrDefault(CloudNames.ProvidedAddress)?.Split(',') ?? [];
        if (machine.Addresses.Count == 0)
        {
            return null;
        }

        if (Array.Find(own, address => machine.Addresses.All(nodeAddress => nodeAddress.Address != address))
            is { } foreign)
        {
            return $"provided node ip for node \"{node.Metadata.Name}\" is not valid: the cloud has no {foreign}";
        }

        bool hasName = machine.Addresses.Any(static address => address.Type == "Hostname");
        node.Status.Addresses =
        [
            .. machine.Addresses.OrderByDescending(address => own.Contains(address.Address)),
            .. (node.Status.Addresses ?? []).Where(address => !hasName && address.Type == "Hostname"),
        ];
        return null;
    }

    private static Node Describe(Node node, CloudMachine machine, bool isNew, bool isOff)
    {
        (string Value, string[] Names)[] labels =
        [
            (machine.Region, [WellKnown.RegionLabel, WellKnown.BetaRegionLabel]),
            (machine.Zone, [WellKnown.ZoneLabel, WellKnown.BetaZoneLabel]),
            (machine.Type, ["node.kubernetes.io/instance-type", "beta.kubernetes.io/instance-type"]),
        ];
        foreach ((string value, string[] names) in labels.Where(static label => label.Value.Length > 0))
        {
            // Volumes and pods are placed by them, so they do not change once they are set.
            Array.ForEach(names, name => (node.Metadata.Labels ??= []).TryAdd(name, value));
        }

        if (isNew && node.Spec.ProviderID.Length == 0)
        {
            node.Spec.ProviderID = machine.Id;
        }

        node.Spec.Taints?.RemoveAll(
            taint => taint.Key == CloudNames.Uninitialized || (taint.Key == Shutdown && !isOff));
        if (isOff && node.Spec.Taints?.Exists(static taint => taint.Key == Shutdown) != true)
        {
            (node.Spec.Taints ??= []).Add(new Taint { Key = Shutdown, Effect = "NoSchedule" });
        }

        return node;
    }
}
