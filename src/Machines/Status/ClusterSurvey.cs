using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.StoreServer.Membership;

namespace Keelson.Machines.Status;

/// <summary>Asks every machine of a master's cluster for its report, and looks for a second cluster.</summary>
/// <param name="facts">With the store, the API servers and the nodes.</param>
/// <param name="timeout">The time limit for each machine.</param>
internal sealed class ClusterSurvey(MachineFacts facts, ClusterSettings cluster, TimeSpan timeout, TimeProvider time)
{
    /// <summary>All nodes together get this many timeouts, so that thousands of silent ones take no hour.</summary>
    private const int TimeoutsForNodes = 10;

    /// <inheritdoc cref="MachineSurvey.ReportPath"/>
    public required string ReportPath { get; init; }

    /// <inheritdoc cref="MachineSurvey.AsksNode"/>
    public required Func<string, bool> AsksNode { get; init; }

    /// <inheritdoc cref="MachineSurvey.AsksDownNode"/>
    public required Func<string, bool> AsksDownNode { get; init; }

    /// <summary>Unlike the store's survey, this also finds masters without a member.</summary>
    public async Task<MachineFacts> RunAsync()
    {
        using var links = new MachineLinks(facts.Directory, MachineRole.Master);
        return await AskAllAsync(links);
    }

    private async Task<MachineFacts> AskAllAsync(MachineLinks links)
    {
        ClusterMachine[] members = facts is { Machine: not null, Store: { IsExternal: false } store }
            ? [.. store.Members.Select(MachineOf)]
            : await AskMastersAsync(links);
        Task<MachineResponse>? shared = cluster.VirtualAddress is not null && facts.Machine is { } own
            ? AskAsync(end => links.AskMasterAsync(cluster.ServerFor(own.Servers[0]), MachineReport.Path, end))
            : null;
        MemberOrigin? origin = FindOrigin();
        Task<(string, MachineReport?)[]> rivals = FindRivalsAsync(links, origin, shared);
        NodeFacts[] nodes =
        [
            .. facts.Nodes.Where(
                node => !node.IsSimulated && AsksNode(node.Name) && !members.Any(member => Runs(member, node))),
        ];
        return facts with
        {
            Machines = [.. members, .. await AskNodesAsync(links, nodes)],
            ClusterBegan = origin?.Generation.Began ?? 0,
            Rivals = await rivals,
            IsVirtualAddressTaken = shared is not null && (await shared).Error?.Kind == FailureKind.UnknownAuthority,
        };
    }

    /// <summary>The member's files name its cluster also while it is stopped. Null without a member.</summary>
    private MemberOrigin? FindOrigin()
    {
        try
        {
            return IdentityFile.FindOrigin(Path.Combine(facts.Directory, "store"));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The member reports its damaged files itself, and the other findings still help.
            return null;
        }
    }

    /// <summary>A master whose own store is down knows the other members only by their addresses.</summary>
    private static bool Runs(ClusterMachine member, NodeFacts node) => member.Role == MachineRole.Master
        && (member.Name == node.Name || (node.IsMaster && member.Name == node.Address));

    private static ClusterMachine MachineOf(StoreMemberFacts member) => new(
        member.Name,
        member.IsArbiter ? MachineRole.Arbiter : MachineRole.Master,
        member.Error is null ? member.Response! : new MachineResponse(null, member.Error))
    {
        IsDown = member.Error is not null,
    };

    /// <summary>For masters without members, which are those of an external store, or a single one.</summary>
    private async Task<ClusterMachine[]> AskMastersAsync(MachineLinks links)
    {
        ClusterMachine[] running = await Task.WhenAll(facts.Servers.Select(server => AskServerAsync(links, server)));
        IEnumerable<string> recorded = facts.Machine is null ? [] : facts.Store?.Masters?.Keys ?? [];
        return
        [
            .. running,
            .. from name in recorded.Except(running.Select(static master => master.Name))
               select new ClusterMachine(name, MachineRole.Master, MachineResponse.OfStoppedMaster) { IsDown = true },
        ];
    }

    private async Task<ClusterMachine> AskServerAsync(MachineLinks links, ServerFacts server)
    {
        MachineResponse response = server.Error is not null
            ? new MachineResponse(null, server.Error)
            : await AskAsync(end => links.AskMasterAsync(server.Address, ReportPath, end));
        string? known = server.IsOwn
            ? facts.Machine?.Name
            : facts.Store?.Masters?.FirstOrDefault(master => master.Value == server.Address).Key;
        string name = response.Report?.Name ?? known ?? server.Address;
        return new ClusterMachine(name, MachineRole.Master, response) { IsDown = server.Error is not null };
    }

    private async Task<ClusterMachine[]> AskNodesAsync(MachineLinks links, NodeFacts[] nodes)
    {
        string? server = facts.Servers.FirstOrDefault(static each => each.IsReady)?.Address;
        long started = time.GetTimestamp();
        return await ManyMachines.AskAsync(nodes, async node =>
        {
            var known = new MachineResponse(null, node.Error is null ? null : new(node.Error));
            var machine = new ClusterMachine(node.Name, MachineRole.Node, known)
            {
                IsDown = node.Error is not null,
                IsKubelet = node.IsKubelet,
            };
            if ((machine.IsDown && !AsksDownNode(node.Name)) || machine.IsKubelet)
            {
                return machine;
            }

            if (server is null || time.GetElapsedTime(started) > timeout * TimeoutsForNodes)
            {
                var reason = new QueryFailure(server is null ? "no API server is ready" : "not asked");
                return machine with { Response = new(null, reason) };
            }

            MachineResponse response = await AskAsync(end => links.AskNodeAsync(server, node.Name, ReportPath, end));
            // A master gives its report elsewhere, so the lack of one here says nothing about its release.
            bool isStranger = node.IsMaster && response.IsUnsupported;
            return machine with
            {
                Response = isStranger ? new(null, new("it is no master of this cluster")) : response,
            };
        });
    }

    /// <summary>
    /// Looks where this cluster's members are, where masters were that are no members now, and at the virtual IP.
    /// </summary>
    /// <param name="shared">The response at the virtual IP; null if there is none.</param>
    private async Task<(string, MachineReport?)[]> FindRivalsAsync(
        MachineLinks links, MemberOrigin? own, Task<MachineResponse>? shared)
    {
        if (facts.Store is not { IsExternal: false } store || own is null)
        {
            return [];
        }

        List<(string Address, Task<MachineResponse> Asking)> places =
        [
            .. from member in store.Members
               where member.Response is not null
               select (new Uri(member.Url).IdnHost, Task.FromResult(member.Response!)),
        ];
        IEnumerable<string> formerUrls =
            from node in facts.Nodes
            where node is { IsMaster: true, Address.Length: > 0 }
            select $"https://{new UriBuilder { Host = node.Address }.Host}:{cluster.PeerPort}";
        foreach (string url in formerUrls.Except(store.Members.Select(static member => member.Url)))
        {
            places.Add((new Uri(url).IdnHost, AskAsync(end => links.AskMemberAsync(url, MachineReport.Path, end))));
            // A master of an external store has no peer port.
            string server = $"{new Uri(url).Host}:{cluster.ApiPort}";
            places.Add((new Uri(url).IdnHost, AskAsync(end => links.AskMasterAsync(server, MachineReport.Path, end))));
        }

        var former = new FormerCluster(facts.Directory);
        foreach (string url in former.ListMembers(facts.Now).Except(store.Members.Select(static member => member.Url)))
        {
            places.Add((new Uri(url).IdnHost, AskAsync(end => former.AskAsync(url, MachineReport.Path, end))));
        }

        if (shared is not null)
        {
            places.Add(($"{cluster.VirtualAddress}", shared));
        }

        MachineResponse[] responses = await Task.WhenAll(places.Select(static place => place.Asking));
        return
        [
            .. places.Zip(responses)
                .Where(entry => IsOfOtherCluster(entry.Second, own))
                .Select(static entry => (entry.First.Address, entry.Second.Report))
                .DistinctBy(static rival => rival.Report?.Name ?? rival.Address),
        ];
    }

    /// <summary>
    /// A cluster that has begun a generation has no member of a retired release. A master with neither a cluster nor
    /// an obstacle to its vote has no member at all, so its store is external.
    /// </summary>
    private static bool IsOfOtherCluster(MachineResponse response, MemberOrigin own) => response.Report switch
    {
        null => response.IsUnsupported && own.Generation.Began > 0,
        { Cluster: null } other => other is { Role: MachineRole.Master, VoteObstacle: null },
        var other => other.Cluster != OwnReport.NameCluster(own),
    };

    private Task<MachineResponse> AskAsync(Func<CancellationToken, Task<byte[]?>> ask) =>
        MachineResponse.AskAsync(timeout, time, ask);
}
