using Keelson.ApiServer.Registry.Versions;
using Keelson.Etcd;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Rpc;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;

namespace Keelson.Machines.Status;

/// <summary>Queries the store for its status, and each member for whether it runs.</summary>
/// <param name="machine">Null for a single-machine cluster.</param>
/// <param name="timeout">The time limit of each query.</param>
internal sealed class StoreSurvey(
    string directory, MachineFile? machine, ClusterSettings cluster, TimeSpan timeout, TimeProvider time)
{
    private readonly Dictionary<string, Task<(MemberListResponse? Response, QueryFailure? Error)>> _queries = [];

    /// <summary>Null for the store that the directory and the flags name.</summary>
    public ExternalStoreOptions? External { get; init; }

    /// <summary>Whether the members' machines are asked for their reports, which say whose vote counts.</summary>
    public bool AsksMachines { get; init; } = true;

    /// <inheritdoc cref="MachineSurvey.ReportPath"/>
    public string ReportPath { get; init; } = MachineReport.Path;

    /// <summary>The API servers that the store knows of, as ADDRESS:PORT.</summary>
    public IReadOnlyList<string> Servers { get; private set; } = [];

    /// <inheritdoc cref="MachineFacts.Differences"/>
    public IReadOnlyList<string> Differences { get; private set; } = [];

    /// <summary>The addresses of the masters that have a member.</summary>
    public IReadOnlyList<string> Hosts { get; private set; } = [];

    public async Task<StoreFacts> RunAsync()
    {
        (StoreConnections? opened, QueryFailure? error) = await TimedQuery.RunAsync(
            timeout,
            time,
            _ => Task.FromResult(External is null
                ? StoreConnection.Open(directory, cluster, timeout)
                : StoreConnection.Open(External, timeout)));
        using StoreConnections? contacts = opened;
        string? endpoints = External?.Servers ?? cluster.StoreUrls;
        return contacts is null ? new StoreFacts([new(endpoints ?? directory, error)]) { IsExternal = true }
            : endpoints is null ? await QueryOwnAsync(contacts[0])
            : await QueryExternalAsync(contacts);
    }

    private static StoreFacts FactsOf(
        IReadOnlyList<StoreMemberFacts> members, StatusResponse? status, string? leader) =>
        new(members)
        {
            Leader = status is null ? null : status.Leader == 0 ? "" : leader ?? $"member {status.Leader:x}",
            Alarms = [.. status?.Errors ?? []],
            UsedBytes = status?.DbSizeInUse ?? 0,
            QuotaBytes = status?.DbSizeQuota ?? 0,
        };

    private static string HostOf(Member member) =>
        Uri.TryCreate(member.PeerURLs.FirstOrDefault(), UriKind.Absolute, out Uri? url) ? url.Host : "";

    private static string NameOf(Member member) => member.Name.Length > 0 ? member.Name : HostOf(member).Trim('[', ']');

    private async Task<StoreFacts> QueryExternalAsync(StoreConnections contacts)
    {
        RpcResult<StatusResponse>[] responses =
            await Task.WhenAll(contacts.Select(static contact => contact.ReadStatusAsync()));
        (StoreConnection Contact, StatusResponse Status)[] up =
        [
            .. contacts.Zip(responses).Where(static entry => entry.Second.IsOK)
                .Select(static entry => (entry.First, Status: entry.Second.Value!))
                .OrderByDescending(static entry => (entry.Status.Leader != 0, entry.Status.RaftTerm)),
        ];
        StatusResponse? status = up.FirstOrDefault().Status;
        Dictionary<string, string?>? masters = null;
        if (status is not null)
        {
            masters = await ReadMastersAsync(up[0].Contact, await ReadServersAsync(up[0].Contact));
        }

        return FactsOf(
            [
                .. contacts.Zip(responses, static (contact, response) =>
                    new StoreMemberFacts(contact.Address, response.IsOK ? null : new($"{response.Status.Message}"))),
            ],
            status,
            up.FirstOrDefault(entry => entry.Status.Header.MemberId == status!.Leader).Contact?.Address) with
        {
            IsExternal = true,
            Masters = masters,
        };
    }

    /// <summary>An external store has no member for each master, but every master records its version there.</summary>
    /// <param name="running">As NAME@ADDRESS:PORT.</param>
    private static async Task<Dictionary<string, string?>?> ReadMastersAsync(
        StoreConnection contact, IEnumerable<string> running)
    {
        if ((await contact.ListKeysAsync(VersionStore.MasterPrefix, needsMajority: false)).Value is not { } recorded)
        {
            return null;
        }

        Dictionary<string, string?> masters = recorded.Kvs.ToDictionary(
            static each => each.Key.ToStringUtf8()[VersionStore.MasterPrefix.Length..], static string? (_) => null);
        foreach (string[] parts in running.Select(static master => master.Split('@', 2)))
        {
            masters[parts[0]] = parts[^1];
        }

        return masters;
    }

    private async Task<StoreFacts> QueryOwnAsync(StoreConnection own)
    {
        Task<RpcResult<StatusResponse>> asking = own.ReadStatusAsync();
        Task<RpcResult<MemberListResponse>> listing = own.ListMembersAsync();
        await Task.WhenAll(asking, listing, ReadServersAsync(own));
        StatusResponse? status = (await asking).Value;
        MemberListResponse? list = (await listing).Value ?? await QueryPeersAsync();
        if (list is null)
        {
            return new StoreFacts([]);
        }

        Hosts = machine is null
            ? []
            : [.. list.Members.Where(each => each.ID != status?.Header.MemberId && !each.IsArbiter()).Select(HostOf)];
        StoreMemberFacts[] members = await Task.WhenAll(list.Members.Select(
            member => QueryMemberAsync(member, isOwn: member.ID == status?.Header.MemberId, list.Header.ClusterId)));
        return FactsOf(
            [.. members.OrderBy(static member => member.Name, StringComparer.Ordinal)],
            status,
            list.Members.Where(member => member.ID == status?.Leader).Select(NameOf).FirstOrDefault());
    }

    private async Task<StoreMemberFacts> QueryMemberAsync(Member member, bool isOwn, ulong clusterId)
    {
        string url = member.PeerURLs.FirstOrDefault("");
        using var links = new MachineLinks(directory, machine?.Role ?? MachineRole.Master);
        Task<MachineResponse>? asking = AsksMachines && machine is not null
            ? MachineResponse.AskAsync(timeout, time, end => links.AskMemberAsync(url, ReportPath, end))
            : null;
        QueryFailure? error = isOwn ? null : await FindErrorAsync(member, clusterId);
        return new StoreMemberFacts(NameOf(member), error, member.IsLearner)
        {
            Id = member.ID,
            IsArbiter = member.IsArbiter(),
            Url = url,
            Response = asking is null ? null : await asking,
        };
    }

    /// <returns>The masters that run, as NAME@ADDRESS:PORT.</returns>
    private async Task<IEnumerable<string>> ReadServersAsync(StoreConnection contact)
    {
        RpcResult<RangeResponse>[] responses = await Task.WhenAll(
            contact.ListKeysAsync(StoreConnection.ServersPrefix, needsMajority: false),
            contact.ListKeysAsync(RuleComparison.Prefix, needsMajority: false, hasValues: true));
        Servers =
        [
            .. from key in responses[0].Value?.Kvs ?? []
               select key.Key.ToStringUtf8()[StoreConnection.ServersPrefix.Length..],
        ];
        Dictionary<string, string> rules =
            RuleComparison.Read(from item in responses[1].Value?.Kvs ?? [] select (item.Key.Memory, item.Value.Memory));
        Differences = RuleComparison.FindDifferences(rules);
        return rules.Keys;
    }

    /// <summary>
    /// A member that is down or waits for a quorum has no socket. Its directory lists the other members, which may know
    /// more: a member without a quorum since a crash may lack names, or some members.
    /// </summary>
    private async Task<MemberListResponse?> QueryPeersAsync()
    {
        if (machine is null)
        {
            return null;
        }

        string host = machine.Address.Contains(':') ? $"[{machine.Address}]" : machine.Address;
        Member[] known =
        [
            new Member { Name = machine.Name, PeerURLs = { $"https://{host}:{cluster.PeerPort}" } },
            .. MemberProbe.ReadKnown(Path.Combine(directory, "store"), Path.Combine(directory, OwnFiles.StorePeers)),
        ];
        (MemberListResponse? Response, QueryFailure? Error)[] responses =
            await Task.WhenAll(known.Select(member => QueryAsync(member.PeerURLs[0])));
        return responses.Select(static entry => entry.Response).FirstOrDefault(
                list => list?.Members.Count >= known.Length && list.Members.Any(member => member.Name == machine.Name))
            ?? new MemberListResponse
            {
                Header = responses[0].Response?.Header ?? new ResponseHeader(),
                Members = { known },
            };
    }

    /// <param name="member">The member to query.</param>
    /// <param name="clusterId">The ID of this machine's cluster; 0 if that is not known.</param>
    private async Task<QueryFailure?> FindErrorAsync(Member member, ulong clusterId)
    {
        (MemberListResponse? response, QueryFailure? error) = await QueryAsync(member.PeerURLs.FirstOrDefault(""));
        return response is null ? error
            : clusterId != 0 && response.Header.ClusterId != clusterId
                ? new("a member of another cluster has its address", FailureKind.OtherCluster)
            : null;
    }

    /// <summary>Caches the result, so that no member is waited for twice.</summary>
    private Task<(MemberListResponse? Response, QueryFailure? Error)> QueryAsync(string url)
    {
        TransportSecurity files = ArbiterFiles.PeerSecurityOf(directory, machine is { IsArbiter: true });
        return _queries.TryGetValue(url, out Task<(MemberListResponse?, QueryFailure?)>? asked)
            ? asked
            : _queries[url] =
                TimedQuery.RunAsync(timeout, time, deadline => new MemberProbe(files).ListMembersAsync(url, deadline));
    }
}
