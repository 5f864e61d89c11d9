using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Host;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>Makes the requests of a process that is no member yet.</summary>
internal sealed class NonMemberClient(StoreServerOptions options, PeerTls tls)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    private IEnumerable<string> OwnUrls => options.InitialAdvertisePeerUrls.Select(static url => url.ToString());

    /// <summary>Asks for a change of the members.</summary>
    public async Task<RpcStatus> AskLeaderAsync(
        MemberListResponse existing, MemberId self, PeerRequest request, CancellationToken cancellation)
    {
        Member? here = ExistingMembers.FindAt(existing, options);
        // Only the leader makes changes; the others reply that they do not lead.
        PeerCaller caller = CallerOf(new ClusterId(existing.Header.ClusterId), self);
        PeerResponse[] responses = await Task.WhenAll(
            from member in existing.Members
            where member != here
            select AskAsync(caller, new MemberId(member.ID), PeerUrls.Read(member.PeerURLs)[0], request, cancellation));
        return responses.Select(static response => response.Status).FirstOrDefault(
            static status => status != EtcdErrors.NotLeader && status.Code != StatusCode.Aborted, EtcdErrors.NotLeader);
    }

    /// <summary>The most recent list, or why there is none.</summary>
    public async Task<(MemberListResponse? List, string Obstacle)> ListAsync(
        IReadOnlyList<EndpointUrl> urls, CancellationToken cancellation)
    {
        (MemberListResponse[] lists, string obstacle) = await ListAllAsync(urls, cancellation);
        return (lists.FirstOrDefault(), obstacle);
    }

    /// <summary>The lists of all that respond, the most recent first, and why the others do not.</summary>
    public async Task<(MemberListResponse[] Lists, string Obstacle)> ListAllAsync(
        IReadOnlyList<EndpointUrl> urls, CancellationToken cancellation)
    {
        PeerCaller caller = CallerOf(default, default);
        var request = new PeerRequest(PeerRequestKind.MemberList, default);
        PeerResponse[] responses =
            await Task.WhenAll(urls.Select(url => AskAsync(caller, default, url, request, cancellation)));
        return (
            responses.Where(static response => response.Status.IsOK)
                .OrderByDescending(static response => response.Index)
                .Select(static response => MemberListResponse.Parser.ParseFrom(response.Message.Span)).ToArray(),
            string.Join("; ", responses.Select(static response => response.Status.Message).OfType<string>()));
    }

    /// <summary>Asks for a new member at this process's address. Returns the obstacle, or nothing.</summary>
    public Task<string> AskToBeAddedAsync(MemberListResponse existing, CancellationToken cancellation) =>
        AskForChangeAsync(
            existing,
            new PeerRequest(PeerRequestKind.MemberAdd, new MemberAddRequest { PeerURLs = { OwnUrls } }.ToByteArray()),
            cancellation);

    /// <summary>Returns the obstacle, or nothing.</summary>
    public async Task<string> AskForChangeAsync(
        MemberListResponse existing, PeerRequest request, CancellationToken cancellation)
    {
        // A caller that names the cluster needs a member ID, so one is made up.
        MemberId self = NodeIdentity.MemberOf(OwnUrls, nameof(NonMemberClient));
        RpcStatus status = await AskLeaderAsync(existing, self, request, cancellation);
        if (status == EtcdErrors.Unhealthy || status == EtcdErrors.NotEnoughStartedMembers)
        {
            return "one of its members is down, and with one more it would lack a majority. Start that one, or "
                + "remove it";
        }

        return status == EtcdErrors.NotLeader ? "it has no leader: most of its members must run" : $"{status.Message}";
    }

    private PeerCaller CallerOf(ClusterId cluster, MemberId self) => new(new PeerOptions
    {
        Cluster = cluster,
        Self = self,
        LocalAddress = options.LocalPeerAddress,
        Random = new SystemRandom(),
        ConnectTimeout = RequestTimeout,
        SecureOutgoing = tls.ConnectAsync,
    });

    /// <summary>Aborted means no response. The next member list shows whether the change was made anyway.</summary>
    private static async Task<PeerResponse> AskAsync(
        PeerCaller caller, MemberId to, EndpointUrl url, PeerRequest request, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(2 * RequestTimeout);
        try
        {
            return await caller.CallAsync(to, url, request, timeout.Token);
        }
        catch (Exception exception) when (exception is PeerUnreachableException or IOException
            || (exception is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            return PeerResponse.Of(new RpcStatus(StatusCode.Aborted, exception.Message));
        }
    }
}
