using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Host;
using Keelson.Store.Host.Checks;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Determines a member's identity: from its directory if it has one, otherwise as an initial member of a new cluster,
/// or as a member that was added to an existing cluster (etcd 3.5, server.go: NewServer).
/// </summary>
internal static class Bootstrap
{
    /// <summary>How long the others have to say that there is a cluster already (etcd 3.5: bootstrapTimeout).</summary>
    private static readonly TimeSpan NewClusterTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(5);

    /// <exception cref="IOException">The options do not match the existing cluster; the message is etcd's.</exception>
    public static async Task<MemberStart> FindAsync(
        IDisk disk, StoreServerOptions options, PeerTls tls, CancellationToken cancellationToken)
    {
        if (IdentityFile.TryRead(disk) is { } known)
        {
            // The options may have changed since.
            return new MemberStart(known, Named(options, known)) { HasData = true };
        }

        bool isJoining = options.InitialClusterState == "existing" || options.Introducers.Count > 0;
        RequireNoWrites(disk, options, isJoining);
        MemberStart start = options.Introducers.Count > 0 ? await SelfJoinAsync(options, tls, cancellationToken)
            : isJoining ? await JoinAsync(options, tls, cancellationToken)
            : await CreateClusterAsync(options, tls, cancellationToken);
        IdentityFile.Write(disk, start.Origin);
        return start;
    }

    /// <summary>
    /// Returns when the named members turn out to run another cluster, which has a member at this one's address. An
    /// empty member of a cluster that has grown takes itself for a founder if nobody responds at its start.
    /// </summary>
    public static async Task<ClusterId> WaitForOtherClusterAsync(
        StoreServerOptions options, PeerTls tls, NodeIdentity own, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(RetryDelays.AfterFailure, cancellationToken);
            foreach (MemberListResponse list in
                await ListMembersAsync(options, tls, NewClusterTimeout, cancellationToken))
            {
                if (list.Header.ClusterId != own.Cluster.Value && ExistingMembers.FindAt(list, options) is not null
                    && !IsBeingReplaced(list, options, own))
                {
                    return new ClusterId(list.Header.ClusterId);
                }
            }
        }
    }

    /// <summary>
    /// A standalone store may become only the sole first member of a cluster. Among others it would be outvoted, and
    /// its data replaced by theirs.
    /// </summary>
    private static void RequireNoWrites(IDisk disk, StoreServerOptions options, bool isJoining)
    {
        if ((isJoining || InitialMembers.Of(options).Count > 1) && EarlierWrites.ExistIn(disk))
        {
            throw new IOException(
                $"{options.EffectiveDataDirectory} has the data of a store that was alone, and that of the other "
                + "members would replace it: " + (isJoining
                    ? "join with an empty directory"
                    : "start this member as the only one first, then add the others to it"));
        }
    }

    private static async Task<MemberStart> CreateClusterAsync(
        StoreServerOptions options, PeerTls tls, CancellationToken cancellationToken)
    {
        var origin = MemberOrigin.Of(options);
        IReadOnlyList<MemberListResponse> all =
            await ListMembersAsync(options, tls, NewClusterTimeout, cancellationToken);
        List<MemberListResponse> found = [.. all.Where(list => !IsBeingReplaced(list, options, origin.Identity))];
        if (found.Count > 0)
        {
            MemberListResponse existing = found.FirstOrDefault(
                list => list.Header.ClusterId == origin.Identity.Cluster.Value, found[0]);
            // A member that has voted and acknowledged must not restart empty: it may have lost acknowledged entries.
            RequireUnknown(existing, origin.Identity.Member);
            // The ids of first members follow from their URLs. One with these URLs and another id was added later.
            if (ExistingMembers.FindAt(existing, options) is { } added && added.ID != origin.Identity.Member.Value)
            {
                return Join(existing, added);
            }

            RequireOwn(existing, options, origin.Identity.Cluster);
        }

        return new MemberStart(origin, Named(options, origin));
    }

    /// <summary>
    /// Whether this member takes the address of one that ran in a cluster with another token. It then waits for the
    /// other members of its own cluster, as in etcd. The token is recognised from the ids of the initial members,
    /// or from the cluster's ID once they have all been replaced.
    /// </summary>
    private static bool IsBeingReplaced(MemberListResponse existing, StoreServerOptions options, NodeIdentity own) =>
        existing.Header.ClusterId != own.Cluster.Value
        && ExistingMembers.FindAt(existing, options) is { } former && QuorumRules.IsStarted(former)
        && !NodeIdentity.IsFoundedBySome(new ClusterId(existing.Header.ClusterId), options)
        && !existing.Members.Any(
            member => member.ID == NodeIdentity.MemberOf(member.PeerURLs, options.InitialClusterToken).Value);

    private static async Task<MemberStart> JoinAsync(
        StoreServerOptions options, PeerTls tls, CancellationToken cancellationToken)
    {
        IReadOnlyList<MemberListResponse> found = await ListMembersAsync(options, tls, JoinTimeout, cancellationToken);
        MemberListResponse existing = found.Count > 0 ? found[0] : throw new IOException(
            "cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs. "
            + $"{options.Names.Members} has to name members that run; the first member of a new cluster is started "
            + $"without {options.Names.Joining}");
        Member? added = options.NamesFutureMembers ? ExistingMembers.FindAt(existing, options) : null;
        return Join(existing, added ?? ExistingMembers.Match(existing, options));
    }

    private static async Task<MemberStart> SelfJoinAsync(
        StoreServerOptions options, PeerTls tls, CancellationToken cancellationToken)
    {
        MemberListResponse existing = await new SelfIntroduction(options, tls).RunAsync(cancellationToken);
        return Join(existing, ExistingMembers.FindAt(existing, options)!);
    }

    public static MemberStart Join(MemberListResponse existing, Member added)
    {
        var self = new MemberId(added.ID);
        RequireUnknown(existing, self);
        IEnumerable<Member> others = existing.Members.Where(member => member != added);
        return new MemberStart(
            new MemberOrigin(new NodeIdentity(new ClusterId(existing.Header.ClusterId), self), []),
            [.. others.Select(member => new Peer(new MemberId(member.ID), PeerUrls.Read(member.PeerURLs)))]);
    }

    /// <summary>
    /// Naming a cluster's members does not make a new member join it. It would form a second cluster with the other new
    /// members, and each cluster would have a part of the data. etcd allows that, and logs "request cluster ID
    /// mismatch" forever.
    /// </summary>
    private static void RequireOwn(MemberListResponse existing, StoreServerOptions options, ClusterId expected)
    {
        var found = new ClusterId(existing.Header.ClusterId);
        if (found != expected)
        {
            SettingNames names = options.Names;
            throw new IOException(
                $"cluster ID mismatch: expected {expected}, which the members in {names.Members} would begin, found "
                + $"{found}, which runs already at {string.Join(", ", existing.Members.SelectMany(Urls))}. To add this "
                + $"member to it, {names.Addition} comes first; then start it again");
        }

        static IEnumerable<string> Urls(Member member) => member.PeerURLs;
    }

    /// <summary>
    /// Refuses a member that has run before. etcd checks for client URLs, which an embedded member may not have.
    /// </summary>
    public static void RequireUnknown(MemberListResponse existing, MemberId self)
    {
        if (existing.Members.Any(member => member.ID == self.Value && QuorumRules.IsStarted(member)))
        {
            throw new LostLogException($"member {self} has already been bootstrapped, and its directory is empty");
        }
    }

    private static IReadOnlyList<Peer> Named(StoreServerOptions options, MemberOrigin origin) =>
    [
        .. InitialMembers.Of(options)
            .Where(member => member.Id != origin.Identity.Member && origin.FirstMembers.Contains(member.Id))
            .Select(member => new Peer(member.Id, PeerUrls.Read([.. member.PeerUrls]))),
    ];

    /// <summary>
    /// Asks all members who belongs to their cluster. The most recent list comes first, since some may not know the
    /// newest member yet; a cluster that has not formed yet returns none.
    /// </summary>
    /// <exception cref="IOException">All that respond have another version of the protocol.</exception>
    private static async Task<IReadOnlyList<MemberListResponse>> ListMembersAsync(
        StoreServerOptions options, PeerTls tls, TimeSpan timeout, CancellationToken cancellationToken)
    {
        EndpointUrl[] urls =
        [
            .. InitialMembers.Of(options).Where(member => member.Name != options.Name)
                .SelectMany(member => PeerUrls.Read([.. member.PeerUrls])),
        ];
        var caller = new PeerCaller(new PeerOptions
        {
            Cluster = default,
            Self = default,
            LocalAddress = options.LocalPeerAddress,
            Random = new SystemRandom(),
            ConnectTimeout = timeout,
            SecureOutgoing = tls.ConnectAsync,
        });
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        PeerResponse[] responses =
            await Task.WhenAll(urls.Select(url => ListMembersAsync(caller, url, deadline.Token)));
        MemberListResponse[] lists =
        [
            .. responses.Where(response => response.Status.IsOK)
                .OrderByDescending(response => response.Index)
                .Select(response => MemberListResponse.Parser.ParseFrom(response.Message.Span))
                .Where(list => list.Members.Count > 0),
        ];
        string? otherVersion = responses.FirstOrDefault(
            static response => response.Status.Code == StatusCode.FailedPrecondition).Status.Message;
        return lists.Length == 0 && otherVersion is not null ? throw new IOException(otherVersion) : lists;
    }

    private static async Task<PeerResponse> ListMembersAsync(
        PeerCaller caller, EndpointUrl url, CancellationToken cancellationToken)
    {
        try
        {
            return await caller.CallAsync(
                default, url, new PeerRequest(PeerRequestKind.MemberList, default), cancellationToken);
        }
        catch (PeerUnreachableException unreachable)
            when (unreachable.InnerException is PeerRefusedException { Response.Refusal: PeerRefusal.Version })
        {
            return PeerResponse.Of(new RpcStatus(StatusCode.FailedPrecondition, unreachable.Message));
        }
        catch (Exception exception) when (exception
            is PeerUnreachableException or IOException or OperationCanceledException)
        {
            return PeerResponse.Of(EtcdErrors.NoLeader);
        }
    }
}
