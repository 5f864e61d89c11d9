using Keelson.Client;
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
        return await CheckClusterAsync(server, links, ServerSurvey.CreateClient(http, server));
    }

    private async Task<CheckFacts> CheckClusterAsync(string server, MachineLinks links, ApiClient client)
    {
        Task<CheckedMachine[]> masters = Task.WhenAll(
            from each in facts.Servers
            where each.IsReady
            select CheckMasterAsync(links, client, each, triesWork: each.Address == server));
        var round = new NodeRound((node, path, end) => links.AskNodeAsync(server, node, path, end), time)
        {
            StartsSandboxes = StartsSandboxes,
            AskMaster = (path, end) => links.AskMasterAsync(server, path, end),
            ListPods = async (node, end) =>
                [.. (await client.ListAsync<Pod>("", new() { FieldSelector = $"spec.nodeName={node}" }, end)).Items],
        };
        ILookup<bool, string> byAsked =
            ListNodes().ToLookup(node => node.IsMaster || AsksNode(node.Name), static node => node.Name);
        string[] asked = [.. byAsked[true]];
        string[] partners = [.. byAsked[false].Take(NodeRound.PeersMax + 1 - asked.Length)];
        var services = new ServiceSurvey(facts, client, time);
        Task<SilentMachine[]> silent = SilenceSurvey.RunAsync(facts, time);
        Task<SharedAddress[]> shared = SilenceSurvey.FindSharedAddressesAsync(facts, time);
        Task<Dictionary<string, CheckResult>> ports = services.TryNodePortAsync([.. asked, .. partners]);
        (ReadyEndpoint[] endpoints, Dictionary<ObjectKey, bool> empty) = await services.ListEndpointsAsync();
        CheckedMachine[] nodes = await round.RunAsync(asked, partners);
        Dictionary<string, CheckResult> reached = await ports;
        Array.ForEach(partners, partner => reached.Remove(partner));
        CheckedMachine AddPort(CheckedMachine node) =>
            reached.TryGetValue(node.Name, out CheckResult? port) ? node.With(CheckPage.Of(port), error: null) : node;

        (WaitingWork? waiting, QueryFailure? waitingError) = await TimedQuery.RunAsync(
            CheckPages.Patience, time, end => WaitingWork.ReadAsync(client, time.GetUtcNow(), end));
        (List<EmptyService>? described, QueryFailure? servicesError) = await TimedQuery.RunAsync(
            CheckPages.Patience, time, end => EmptyService.ReadAsync(client, empty, end));
        return new CheckFacts(await masters, Array.ConvertAll(nodes, AddPort))
        {
            WantsIngress = MachineDirectory.ReadSettings(facts.Directory).HasIngress,
            Silent = await silent,
            SharedAddresses = await shared,
            Waiting = waiting ?? WaitingWork.None,
            EmptyServices = described ?? [],
            ApplicationsError = waitingError ?? servicesError,
            WrongEndpoints = await services.FindWrongEndpointsAsync(endpoints, nodes),
        };
    }

    private IEnumerable<NodeFacts> ListNodes()
    {
        HashSet<string> silent = [.. from machine in facts.Machines where machine.Report is null select machine.Name];
        return facts.Nodes.Where(node =>
            node is { Error: null, IsSimulated: false, IsKubelet: false } && !silent.Contains(node.Name));
    }

    /// <param name="triesWork">Controllers and scheduler are the cluster's, so one master tries them for all.</param>
    private async Task<CheckedMachine> CheckMasterAsync(
        MachineLinks links, ApiClient client, ServerFacts server, bool triesWork)
    {
        var pods = new PodAccess(client, time);
        Task<CheckResult> access = pods.TryAsync(server.Address);
        Task<string[]?> keys = pods.ListKeysAsync(links, server.Address);
        string[] paths = triesWork ? [CheckPages.Api, CheckPages.Work] : [CheckPages.Api];
        (CheckPage? Page, QueryFailure? Error)[] responses = await Task.WhenAll(
            from path in paths
            select NodeRound.AskAsync(
                end => links.AskMasterAsync(server.Address, $"{CheckPages.Root}/{path}", end), time));
        return responses.Aggregate(
            new CheckedMachine(facts.NameOf(server)) { Results = [await access], TokenKeys = await keys },
            static (master, each) => master.With(each.Page, each.Error));
    }
}
