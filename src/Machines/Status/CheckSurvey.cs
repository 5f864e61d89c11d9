using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.Machines.Checks;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Status;

/// <summary>
/// Has the machines try what users need. It leaves out those that have not responded to the survey, because another
/// finding is about them.
/// </summary>
internal sealed class CheckSurvey(MachineFacts facts, TimeProvider time)
{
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
        var client = new ApiClient(new HttpConnection(http, new Uri($"https://{server}/"), "keelson/status"));
        return await CheckClusterAsync(server, links, client);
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
        CheckedMachine[] nodes =
            await round.RunAsync(asked, [.. byAsked[false].Take(NodeRound.PeersMax + 1 - asked.Length)]);
        return new CheckFacts(await masters, nodes)
        {
            WantsIngress = MachineDirectory.ReadSettings(facts.Directory).HasIngress,
        };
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
