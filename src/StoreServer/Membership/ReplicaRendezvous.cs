using System.Diagnostics;
using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Decides whether an empty replica joins a cluster or founds one. A cluster is founded only while all replicas respond
/// that they have none, since the one that is silent may have the data. Only the first replica chooses how many
/// founders there are, so replicas with different counts never found two clusters.
/// </summary>
internal sealed class ReplicaRendezvous(StoreServerOptions options, PeerTls tls, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly NonMemberClient _cluster = new(options, tls);
    private readonly IReadOnlyList<InitialMember> _named = InitialMembers.Of(options);
    private long _loggedAt = Stopwatch.GetTimestamp();

    private bool IsFirst => options.Name == options.Replicas![0];

    /// <summary>Returns the options of a founder or of an added member, however long that takes.</summary>
    /// <exception cref="IOException">The directory has data that the cluster would replace.</exception>
    public async Task<StoreServerOptions> RunAsync(IDisk disk, CancellationToken stopping)
    {
        if (IdentityFile.TryRead(disk) is not null)
        {
            return options;
        }

        bool hasData =
            EarlierWrites.ExistIn(disk) || RootSlots.Read(disk).Any(static root => root.State.AppliedIndex.Value > 0);
        if (hasData && !IsFirst)
        {
            throw RefuseData("only the first replica may begin with data");
        }

        var identity = NodeIdentity.Of(options);
        return await new EmptyReplica().ListenDuringAsync(
            options.ListenPeerUrls, tls, identity.Cluster, identity.Member, () => DecideAsync(hasData, stopping));
    }

    private async Task<StoreServerOptions> DecideAsync(bool hasData, CancellationToken stopping)
    {
        while (true)
        {
            if (await TryDecideAsync(hasData, stopping) is { } decided)
            {
                return decided;
            }

            await Task.Delay(RetryDelays.UntilOthersAct, stopping);
        }
    }

    private async Task<StoreServerOptions?> TryDecideAsync(bool hasData, CancellationToken stopping)
    {
        EndpointUrl[] others =
        [
            .. _named.Where(member => member.Name != options.Name)
                .SelectMany(static member => PeerUrls.Read([.. member.PeerUrls])),
        ];
        (MemberListResponse[] lists, string obstacle) = await _cluster.ListAllAsync(others, stopping);
        if (hasData && Array.Exists(lists, static list => list.Header.ClusterId != 0))
        {
            throw RefuseData("the other replicas have a cluster already");
        }

        if (Array.Find(lists, static list => list.Members.Count > 0) is { } existing)
        {
            return await TryJoinAsync(existing, stopping);
        }

        if (lists.Length < others.Length)
        {
            Report($"a new cluster needs all {options.Replicas!.Count} replicas: {obstacle}");
            return null;
        }

        if (Array.Find(lists, static list => list.Header.ClusterId != 0) is { } forming)
        {
            Report("the founders have no leader yet");
            return FindFounding(forming);
        }

        if (!IsFirst)
        {
            Report("the first replica does not reach all others");
            return null;
        }

        return await FoundAsync(hasData, stopping);
    }

    /// <summary>While a cluster shrinks, only replicas beyond the count may have its data.</summary>
    private async Task<StoreServerOptions> FoundAsync(bool hasData, CancellationToken stopping)
    {
        (MemberListResponse[] lists, _) = await _cluster.ListAllAsync(options.SurplusUrls, stopping);
        if (Array.Find(lists, list => ExistingMembers.FindAt(list, options) is not null) is { } existing)
        {
            Member here = ExistingMembers.FindAt(existing, options)!;
            return hasData ? throw RefuseData("the other replicas have a cluster already") : options with
            {
                InitialClusterState = "existing",
                InitialCluster = string.Join(',', existing.Members.Select(
                    member => $"{(member == here ? options.Name : member.ID)}={member.PeerURLs[0]}")),
            };
        }

        // Empty founders could outvote the one that has data, so that one begins alone, and the others join it.
        return hasData ? FoundedBy(1) : options;
    }

    private async Task<StoreServerOptions?> TryJoinAsync(MemberListResponse existing, CancellationToken stopping)
    {
        if (ExistingMembers.FindAt(existing, options) is not { } here)
        {
            Report(await _cluster.AskToBeAddedAsync(existing, stopping));
            return null;
        }

        Bootstrap.RequireUnknown(existing, new MemberId(here.ID));
        bool isFounder = here.ID == NodeIdentity.Of(options).Member.Value;
        if (isFounder && FindFounding(existing) is { } founding)
        {
            return founding;
        }

        return options with { InitialClusterState = "existing" };
    }

    /// <summary>A cluster's ID follows from its founders. Null if this replica is none of them.</summary>
    private StoreServerOptions? FindFounding(MemberListResponse cluster) =>
        Enumerable.Range(1, options.Replicas!.Count)
            .Where(count => options.Replicas.Take(count).Contains(options.Name)).Select(FoundedBy)
            .FirstOrDefault(founding => NodeIdentity.Of(founding).Cluster.Value == cluster.Header.ClusterId);

    private StoreServerOptions FoundedBy(int count) => options with
    {
        InitialCluster = string.Join(
            ',',
            _named.Where(member => options.Replicas!.Take(count).Contains(member.Name))
                .Select(static member => $"{member.Name}={member.PeerUrls[0]}")),
    };

    private IOException RefuseData(string reason) => new(
        $"expected {options.EffectiveDataDirectory} to be empty, since {reason}; found a backup or a store that was "
        + "alone. To begin with that data, give it to the first replica, and empty directories to the others");

    private void Report(string obstacle)
    {
        if (obstacle.Length > 0 && Stopwatch.GetElapsedTime(_loggedAt) >= LogInterval)
        {
            _loggedAt = Stopwatch.GetTimestamp();
            logger.WaitsForReplicas(obstacle);
        }
    }

    /// <summary>Tells the others that this replica belongs to no cluster.</summary>
    private sealed class EmptyReplica : WaitingPeer
    {
        private static readonly PeerResponse NoMembers =
            new(RpcStatus.OK, default, new MemberListResponse { Header = new ResponseHeader() }.ToByteArray());

        public override Task<PeerResponse> RespondAsync(
            PeerHello hello, PeerRequest request, CancellationToken cancellationToken) => Task.FromResult(
            request.Kind == PeerRequestKind.MemberList ? NoMembers : PeerResponse.Of(EtcdErrors.NotLeader));
    }
}
