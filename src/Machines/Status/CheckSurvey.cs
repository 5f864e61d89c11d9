using System.Net;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Status;

/// <summary>
/// Has the machines try what users need. It leaves out those that have not responded to the survey, because another
/// finding is about them.
/// </summary>
internal sealed class CheckSurvey(MachineFacts facts, TimeProvider time)
{
    private const int SilentMachinesMax = 32;
    private const int WaitingPodsMax = 100;

    /// <inheritdoc cref="MachineSurvey.AsksNode"/>
    public Func<string, bool> AsksNode { get; init; } = static _ => true;

    /// <inheritdoc cref="NodeRound.StartsSandboxes"/>
    public bool StartsSandboxes { get; init; } = true;

    /// <returns>Null without an API server, and on an arbiter.</returns>
    public async Task<CheckFacts?> RunAsync()
    {
        if (facts.Unknown is not null || facts.Servers.FirstOrDefault(static each => each.IsReady) is not { } server)
        {
            return null;
        }

        return facts.IsNode ? await CheckOwnNodeAsync() : await CheckClusterAsync(server.Address);
    }

    private async Task<CheckFacts> CheckOwnNodeAsync()
    {
        var round = new NodeRound((_, path, end) => CheckSocket.AskAsync(facts.Directory, path, end), time);
        return new CheckFacts([], await round.RunAsync([.. ListNodes().Select(static node => node.Name)], []));
    }

    private async Task<CheckFacts> CheckClusterAsync(string server)
    {
        using var links = new MachineLinks(facts.Directory, MachineRole.Master);
        using var http = new HttpMessageInvoker(MachineLinks.CreateHandler(facts.Directory, MachineRole.Master));
        return await CheckClusterAsync(server, links, ServerSurvey.CreateClient(http, server));
    }

    private async Task<CheckFacts> CheckClusterAsync(string server, MachineLinks links, ApiClient client)
    {
        Task<CheckedMachine[]> masters = Task.WhenAll(
            from each in facts.Servers
            where each.IsReady
            select CheckMasterAsync(links, each, triesWork: each.Address == server));
        var round = new NodeRound((node, path, end) => links.AskNodeAsync(server, node, path, end), time)
        {
            StartsSandboxes = StartsSandboxes,
            ListPods = async (node, end) =>
                [.. (await client.ListAsync<Pod>("", new() { FieldSelector = $"spec.nodeName={node}" }, end)).Items],
        };
        ILookup<bool, string> byAsked =
            ListNodes().ToLookup(node => node.IsMaster || AsksNode(node.Name), static node => node.Name);
        string[] asked = [.. byAsked[true]];
        string[] partners = [.. byAsked[false].Take(NodeRound.PeersMax + 1 - asked.Length)];
        Task<SilentMachine[]> silent = ExamineSilentAsync();
        Task<Dictionary<string, CheckResult>> ports = TryNodePortAsync(client, [.. asked, .. partners]);
        CheckedMachine[] nodes = await round.RunAsync(asked, partners);
        Dictionary<string, CheckResult> reached = await ports;
        Array.ForEach(partners, partner => reached.Remove(partner));
        CheckedMachine AddPort(CheckedMachine node) =>
            reached.TryGetValue(node.Name, out CheckResult? port) ? node.With(CheckPage.Of(port), error: null) : node;

        return new CheckFacts(await masters, Array.ConvertAll(nodes, AddPort))
        {
            WantsIngress = MachineDirectory.ReadSettings(facts.Directory).HasIngress,
            Silent = await silent,
            WaitingPod = CheckDiagnosis.ListTaintedIfAll(facts).Length > 0 ? await FindWaitingPodAsync(client) : null,
        };
    }

    /// <summary>With WireGuard, a node may be behind a router, and its address that of a stranger here.</summary>
    private static IPAddress? FindAddress(NodeFacts node) =>
        !node.HasWireGuard && IPText.TryParse(node.Address, out IPAddress? address) ? address : null;

    private async Task<Dictionary<string, CheckResult>> TryNodePortAsync(ApiClient client, HashSet<string> names)
    {
        Dictionary<string, IPAddress> nodes =
            (from node in facts.Nodes
             let address = FindAddress(node)
             where names.Contains(node.Name) && !node.IsNoEntrance && address is not null
             select (node.Name, address)).ToDictionary();
        // If these reads fail, the check of the API says so.
        (int? port, _) = await TimedQuery.RunAsync(CheckPages.Patience, time, async end => nodes.Count == 0
            ? null
            : await NodePortRound.ChoosePortAsync(
                client, await MachineSurvey.ListAsync(client, "", static (Service each) => each, end), end));
        var round = new NodePortRound(target => Knock.AtAsync(target, NodePortRound.KnockTimeout, time), time);
        return port is null ? [] : await round.RunAsync(nodes, port.Value, facts.OwnName);
    }

    private Task<SilentMachine[]> ExamineSilentAsync()
    {
        IEnumerable<(string Name, IPEndPoint? Port)> masters =
            from server in facts.Servers
            where server is { Error: not null, IsStranger: false }
            select (facts.NameOf(server), IPText.TryParseEndPoint(server.Address, out IPEndPoint? port) ? port : null);
        IEnumerable<(string Name, IPEndPoint? Port)> nodes =
            from machine in facts.Machines
            where machine is { Role: MachineRole.Node, Report: null, IsKubelet: false, Response.IsUnsupported: false }
            join node in facts.Nodes on machine.Name equals node.Name
            where node.Port > 0 && (node.Error is null || node.IsSilent)
            select (node.Name, FindAddress(node) is { } address ? new IPEndPoint(address, node.Port) : null);
        return Task.WhenAll(
            masters.Concat(nodes).Where(static each => each.Port is not null).Take(SilentMachinesMax)
                .Select(each => SilentMachine.ExamineAsync(each.Name, each.Port!, time)));
    }

    private async Task<string?> FindWaitingPodAsync(ApiClient client)
    {
        (ObjectList<Pod>? pods, _) = await TimedQuery.RunAsync(CheckPages.Patience, time, end =>
            client.ListAsync<Pod>("", new() { FieldSelector = "spec.nodeName=", Limit = WaitingPodsMax }, end));
        return (from pod in pods?.Items ?? []
                where !pod.Metadata.Name.StartsWith(WellKnown.CheckPrefix, StringComparison.Ordinal)
                    && pod.Status.Conditions?.Exists(static each => each.Reason == "Unschedulable") == true
                select $"{pod.Metadata.Namespace}/{pod.Metadata.Name}").FirstOrDefault();
    }

    private IEnumerable<NodeFacts> ListNodes()
    {
        HashSet<string> silent = [.. from machine in facts.Machines where machine.Report is null select machine.Name];
        return facts.Nodes.Where(node =>
            node is { Error: null, IsSimulated: false, IsKubelet: false } && !silent.Contains(node.Name));
    }

    /// <param name="triesWork">Controllers and scheduler are the cluster's, so one master tries them for all.</param>
    private async Task<CheckedMachine> CheckMasterAsync(MachineLinks links, ServerFacts server, bool triesWork)
    {
        string[] paths = triesWork ? [CheckPages.Api, CheckPages.Work] : [CheckPages.Api];
        (CheckPage? Page, QueryFailure? Error)[] responses = await Task.WhenAll(
            from path in paths
            select NodeRound.AskAsync(
                end => links.AskMasterAsync(server.Address, $"{CheckPages.Root}/{path}", end), time));
        return responses.Aggregate(
            new CheckedMachine(facts.NameOf(server)), static (master, each) => master.With(each.Page, each.Error));
    }
}
