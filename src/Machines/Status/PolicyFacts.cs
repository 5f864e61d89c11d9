using Keelson.Client;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Nodes;
using Keelson.Network.Policies;
using Keelson.Network.Routes;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Machines.Status;

/// <summary>What a cluster's NetworkPolicies drop although their authors may not mean to.</summary>
/// <param name="SecondEngines">The plugins that enforce policies although the nodes do so too.</param>
/// <param name="WithoutDns">The namespaces whose rule for DNS selects nothing.</param>
/// <param name="NameServer">The address of the nodes' DNS server, as a network.</param>
/// <param name="DenyingDns">The policies whose pods resolve no name, unless that is marked as intended.</param>
internal sealed record PolicyFacts(
    IReadOnlyList<string> SecondEngines,
    IReadOnlyList<string> WithoutDns,
    string NameServer,
    IReadOnlyList<ObjectKey> DenyingDns)
{
    private const string Topic = "policies";

    /// <summary>The CNI types of the plugins that enforce NetworkPolicies by default.</summary>
    private static readonly string[] Engines = ["antrea", "calico", "cilium-cni"];

    /// <summary>Null if there are no policies.</summary>
    /// <param name="list">Lists all policies.</param>
    public static async Task<PolicyFacts?> ReadAsync(
        ApiClient client,
        FlagSet flags,
        IEnumerable<NodeFacts> nodes,
        Func<Task<List<NetworkPolicy>>> list,
        CancellationToken deadline)
    {
        bool IsOn(string flag) => !flags.Has(flag) || flags.IsOn(flag);
        string[] engines = [.. nodes.Select(static node => node.NetworkPlugin).Intersect(Engines)];
        if (await list() is not { Count: > 0 } policies)
        {
            return null;
        }

        ObjectKey[] denying =
        [
            .. from policy in DnsRules.FindDenying(policies)
               where !Intention.IsMarked(policy.Metadata)
               select ObjectKey.Of(policy),
        ];
        if (engines.Length == 0 && IsOn(FlagNames.NetworkPolicy))
        {
            return new PolicyFacts([], [], "", denying);
        }

        var dnsPods = new ListOptions { LabelSelector = $"{DnsRules.Label}={DnsRules.Value}", Limit = 1 };
        bool isServedByNodes = IsOn(FlagNames.Dns) && string.IsNullOrEmpty(flags.Find(FlagNames.ClusterDns))
            && (await client.ListAsync<Pod>(DnsRules.Namespace, dnsPods, deadline)).Items.Count == 0;
        System.Net.IPAddress server = await MachineNetwork.FindNameServerAsync(client, deadline);
        return new PolicyFacts(
            IsOn(FlagNames.NetworkPolicy) ? engines : [],
            isServedByNodes ? [.. DnsRules.FindLabelsOnly(policies, server)] : [],
            $"{PodRanges.Only(server)}",
            denying);
    }

    public IEnumerable<Finding> Diagnose(MachineFacts facts)
    {
        if (SecondEngines.Count > 0)
        {
            yield return Finding.Warn(
                Topic,
                $"both Keelson and {Finding.List(SecondEngines)} enforce NetworkPolicies, so a connection needs the "
                    + "consent of both, and that plugin's own policies cannot allow more",
                $"to leave policies to the plugin, give every machine {FlagNames.NetworkPolicy}=false");
        }

        if (DenyingDns.Count > 0)
        {
            yield return Finding.Warn(
                Topic,
                $"the pods that {Finding.List(DenyingDns)} selects resolve no name, because no egress rule in their "
                    + "namespace allows DNS",
                $"add an egress rule for port 53. {facts.MarkIntended("networkpolicy", DenyingDns[0])}");
        }

        if (WithoutDns.Count > 0)
        {
            yield return Finding.Warn(
                Topic,
                $"policies in {Finding.List(WithoutDns)} allow DNS to pods labelled {DnsRules.Label}={DnsRules.Value}, "
                    + "but the nodes serve DNS themselves, so another policy engine drops those queries",
                $"add an egress rule for port 53 with the ipBlock {NameServer}");
        }
    }
}
