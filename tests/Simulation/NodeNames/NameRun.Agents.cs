using System.Net;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Machines;
using Keelson.Client.Machines;
using Keelson.Controllers.NodeSettings;
using Keelson.Controllers.Plans;
using Keelson.NodeAgent.Nodes;
using Keelson.Objects.CoreV1;

namespace Keelson.Simulation.NodeNames;

/// <summary>What the agents and the controllers do, by the shipped rules.</summary>
internal sealed partial class NameRun
{
    private static readonly IPNetwork AllPods = IPNetwork.Parse("10.244.0.0/22");

    private void Boot(NameHost host)
    {
        (host.State, host.Listening, host.PodRange) = (HostState.Starting, null, "");
        List<NameHost> others = _hosts.FindAll(
            other => other.Number != host.Number && other.Name == host.Name && other.State != HostState.Off);
        host.IsFirst = host.IsOnline && others.Count == 0;
        others.ForEach(static other => other.IsFirst &= other.State == HostState.Running);
        host.System = new NodeSystemInfo { MachineID = host.Hardware, BootID = $"boot{_step}" };
        Note($"{host} boots");
        Advance(host);
    }

    private void Stop(NameHost host, string why)
    {
        (host.State, host.PodRange) = (HostState.Off, "");
        Note($"{host} {why}");
    }

    /// <summary>Ten seconds pass, in which each agent takes a step.</summary>
    private void Tick()
    {
        _now += TimeSpan.FromSeconds(10);
        Note("ten seconds pass");
        int first = _random.Below(Math.Max(1, _hosts.Count));
        _hosts[first..].Concat(_hosts[..first]).ToList().ForEach(Advance);
        foreach (Node node in _cluster.Nodes.Values.Where(
            node => !NameRules.IsRunning(node, _cluster.Leases.GetValueOrDefault(node.Metadata.Name), _now)))
        {
            Node silent = node.Clone();
            silent.Status.Conditions = [new() { Type = "Ready", Status = "Unknown" }];
            _cluster = _cluster.With(silent);
        }

        Plan plan = PodRangePlan.Of(AllPods, [.. _cluster.Nodes.Values], secondary: null, [.. _cluster.Records.Values]);
        foreach (Write.Patch patch in plan.Writes.Cast<Write.Patch>())
        {
            Node served = _cluster.Nodes[patch.Target.Metadata.Name].Clone();
            served.Spec.PodCIDR = $"{JsonNode.Parse(patch.Json)!["spec"]!["podCIDR"]}";
            served.Spec.PodCIDRs = [served.Spec.PodCIDR];
            _cluster = _cluster.With(served);
        }
    }

    /// <summary>An expired certificate is renewed before the agent claims its name, so a copy can renew too.</summary>
    private void BootAndRenew(NameHost host)
    {
        host.State = HostState.Starting;
        Renew(host);
        Boot(host);
    }

    private void Renew(NameHost host)
    {
        if (host.State == HostState.Off || !IsAdmitted(host))
        {
            return;
        }

        string former = host.Certificate.Hash;
        host.Certificate = Issue(host.Name, host.Join);
        KnownMachine renewed = NameRules.Renew(_cluster.RecordOf(host.Name), host.Certificate, former);
        _cluster = _cluster.With(fault == NameFault.RenewalDropsNewer
            ? renewed with { Certificates = [host.Certificate.Hash, former] }
            : renewed);
        Note($"{host} renews {former} as {host.Certificate.Hash}");
    }

    private bool IsAdmitted(NameHost host)
    {
        KnownMachine record = _cluster.RecordOf(host.Name);
        if (!host.IsOnline || NameRules.Admits(record, host.Certificate.Hash))
        {
            return host.IsOnline;
        }

        if (NameRules.ProvesRemoval(record, host.Certificate.IssuedAt) || fault == NameFault.EveryRefusalProvesRemoval)
        {
            // Copies can renew too. Two of their renewals outdate a certificate, and one does after a restore.
            int later =
                _issued.Count(each => each.Join == host.Join && each.Certificate.IssuedAt > host.Certificate.IssuedAt);
            Require(
                _lost.Contains(host.Join) || _forgotten.Contains(host.Join)
                    || later >= (_unrecorded.Contains(host.Certificate) ? 1 : 2),
                $"{host} is told that it was removed");
            Stop(host, "learns that it was removed");
        }

        return false;
    }

    private void Advance(NameHost host)
    {
        if (host.State == HostState.Off || !IsAdmitted(host))
        {
            return;
        }

        if (_cluster.Nodes.GetValueOrDefault(host.Name) is not { } node)
        {
            if (host.State == HostState.Starting || _cluster.RecordOf(host.Name).DeletedNode != host.NodeUid)
            {
                Report(host, new Node { Metadata = { Name = host.Name, Uid = $"node{_cluster.Revision}" } });
            }

            return;
        }

        NameClaim claim = host.State == HostState.Starting && fault != NameFault.NewcomerMarks
            ? Listen(host, node)
            : CopyRules.OnHeartbeat(node, host.System);
        switch (claim)
        {
            case NameClaim.Yield:
                Require(
                    host is not { IsFirst: true, State: HostState.Running },
                    $"{host} was running first, and is displaced");
                Stop(host, "yields");
                break;
            case NameClaim.Defend when fault != NameFault.CopyNotMarked:
                Report(host, CopyRules.MarkCopy(node));
                break;
            case not NameClaim.Listen:
                Report(host, node);
                break;
        }
    }

    private NameClaim Listen(NameHost host, Node node)
    {
        if (CopyRules.OnStart(node, host.System) is not NameClaim.Listen and var claim)
        {
            return claim;
        }

        DateTimeOffset? renewal = _cluster.Leases.GetValueOrDefault(host.Name)?.Spec.RenewTime;
        (DateTimeOffset? first, DateTimeOffset end) = host.Listening ??=
            (renewal, _now + CopyRules.ListeningTimeOf(node, host.System, _now - renewal ?? default));
        return renewal != first ? NameClaim.Yield : _now >= end ? NameClaim.Take : NameClaim.Listen;
    }

    private void Report(NameHost host, Node node)
    {
        Node reported = node.Clone();
        reported.Status = new NodeStatus
        {
            NodeInfo = host.System,
            Addresses = [new() { Type = "InternalIP", Address = host.Hardware }],
            Conditions = [new() { Type = "Ready", Status = "True" }],
        };
        _cluster = _cluster.With(reported).WithRenewal(host.Name, _now);
        (host.State, host.NodeUid) = (HostState.Running, node.Metadata.Uid);
        // Pods keep their addresses until the machine reboots, whatever range the Node has later.
        if (host.PodRange.Length == 0)
        {
            host.PodRange = node.Spec.PodCIDR;
        }
    }
}
