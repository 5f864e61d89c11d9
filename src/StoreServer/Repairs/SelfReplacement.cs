using System.Diagnostics;
using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Host;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Repairs;

/// <summary>
/// Has a member that has lost its log replaced by a new one at its address. Its files stay as they are until a majority
/// of the others has agreed, however long that takes.
/// </summary>
internal sealed class SelfReplacement(StoreServerOptions options, string directory, PeerTls tls, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(30);

    private readonly NonMemberClient _cluster = new(options, tls);
    private readonly LostLog _files = new(directory, options);

    /// <summary>Where the other members may be.</summary>
    public EndpointUrl[] Contacts =>
    [
        .. _files.KnownPeers.SelectMany(static peer => peer.Urls)
            .Union(InitialMembers.Of(options).SelectMany(static member => PeerUrls.Read([.. member.PeerUrls])))
            .Union(options.Introducers)
            .Except(options.InitialAdvertisePeerUrls),
    ];

    /// <summary>Returns when the directory belongs to the new member.</summary>
    /// <exception cref="IOException">
    /// The member runs elsewhere, was removed, or has a disk that keeps failing.
    /// </exception>
    public async Task RunAsync(LostLogException loss, CancellationToken stopping)
    {
        if (loss.IsRemoval)
        {
            // The disk is not at fault, so this counts as no repair.
            logger.Rejoins();
            await HandOverAsync(loss, stopping);
            return;
        }

        var journal = new RepairJournal(directory, TimeProvider.System, logger);
        journal.RequireWorthRepair(loss.Cause);
        logger.LostLog(loss.Cause);
        MemberId successor = await HandOverAsync(loss, stopping);
        journal.Add(RepairEvent.Replaced, loss.Cause);
        logger.ReplacedMember(successor.ToString());
    }

    private async Task<MemberId> HandOverAsync(LostLogException loss, CancellationToken stopping)
    {
        MemberStart start = await WaitForSuccessorAsync(loss, stopping);
        new PeersFile(directory, [], logger).Keep(start.Others);
        _files.HandTo(start.Origin, loss.Cause);
        return start.Origin.Identity.Member;
    }

    private async Task<MemberStart> WaitForSuccessorAsync(LostLogException loss, CancellationToken stopping)
    {
        NodeIdentity? old = _files.FindIdentity();
        long? logged = null;
        while (true)
        {
            (MemberListResponse? existing, string obstacle) = await _cluster.ListAsync(Contacts, stopping);
            if (existing is { Members.Count: > 0 })
            {
                Member? here = await FindOwnAsync(existing, old, loss, stopping);
                if (here is not null && !QuorumRules.IsStarted(here) && here.ID != old?.Member.Value)
                {
                    // An earlier attempt has added it, or somebody did by hand.
                    return Bootstrap.Join(existing, here);
                }

                obstacle = here is null
                    ? await _cluster.AskToBeAddedAsync(existing, stopping)
                    : await AskAsync(existing, here, stopping);
            }
            else if (existing is not null)
            {
                obstacle = Explain(EtcdErrors.NotLeader);
            }

            if (obstacle.Length > 0 && (logged is null || Stopwatch.GetElapsedTime(logged.Value) >= LogInterval))
            {
                logged = Stopwatch.GetTimestamp();
                logger.WaitsForReplacement(obstacle);
            }

            await Task.Delay(RetryDelays.UntilOthersAct, stopping);
        }
    }

    /// <summary>Null only for a replica, which may add itself.</summary>
    private async Task<Member?> FindOwnAsync(
        MemberListResponse existing, NodeIdentity? old, LostLogException loss, CancellationToken stopping)
    {
        string urls = string.Join(", ", options.InitialAdvertisePeerUrls);
        var cluster = new ClusterId(existing.Header.ClusterId);
        if (old is not null && old.Cluster != cluster)
        {
            throw new IOException($"{loss.Cause}. Expected its peers in the cluster {old.Cluster}, found {cluster}");
        }

        if ((await _cluster.ListAsync(options.InitialAdvertisePeerUrls, stopping)).List is not null)
        {
            throw new IOException($"{loss.Cause}, but a member runs at {urls}: is this a second process for it?");
        }

        string advice = options.IsUnattended
            ? "move this machine's data directory away, and join it again with "
                + $"`keelson token create {(options.IsArbiter ? "--arbiter" : "--master")}`"
            : $"{options.Names.Addition} comes first";
        Member? here = ExistingMembers.FindAt(existing, options);
        return here is not null || options.Replicas is not null
            ? here
            : throw new IOException($"{loss.Cause}, and the cluster has no member at {urls}: {advice}");
    }

    /// <summary>Listens as the successor while the leader decides. Returns the obstacle, or nothing.</summary>
    private async Task<string> AskAsync(MemberListResponse existing, Member here, CancellationToken stopping)
    {
        var successor = new MemberId(new SystemRandom().Next() | 1);
        var request =
            new PeerRequest(PeerRequestKind.MemberReplace, new MemberRemoveRequest { ID = here.ID }.ToByteArray());
        return Explain(await new WaitingPeer().ListenDuringAsync(
            options.ListenPeerUrls, tls, new ClusterId(existing.Header.ClusterId), successor,
            () => _cluster.AskLeaderAsync(existing, successor, request, stopping)));
    }

    private string Explain(RpcStatus status)
    {
        if (status == EtcdErrors.NotLeader)
        {
            return $"the others have no leader. If most members are lost, {options.Names.Rescue}";
        }

        return status == EtcdErrors.NotCapable
            ? "the leader's release replaces no members: remove this one and add it again"
            : status.Message ?? "";
    }
}
