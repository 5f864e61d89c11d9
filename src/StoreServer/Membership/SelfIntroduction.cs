using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Host;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// A new member asks a cluster to add it, so that nobody has to run <c>etcdctl member add</c>. Its peer certificate
/// authorizes that. Like every added member it catches up with the log before it votes.
/// </summary>
internal sealed class SelfIntroduction(StoreServerOptions options, PeerTls tls)
{
    /// <summary>Members count as healthy only after five seconds, and an election may happen meanwhile.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    private readonly string[] _urls = [.. options.InitialAdvertisePeerUrls.Select(static url => url.ToString())];

    /// <summary>Returns the members, among them one for this member's URLs that has never run.</summary>
    /// <exception cref="IOException">The cluster does not respond, or refuses.</exception>
    public async Task<MemberListResponse> RunAsync(CancellationToken cancellation)
    {
        RequireFreePorts();
        long started = Stopwatch.GetTimestamp();
        string problem = "";
        while (Stopwatch.GetElapsedTime(started) < JoinTimeout)
        {
            (MemberListResponse? existing, problem) = await ListAsync(options.Introducers, cancellation);
            Member? here = existing is null ? null : ExistingMembers.FindAt(existing, options);
            if (here is not null && !QuorumRules.IsStarted(here))
            {
                return existing!;
            }

            if (existing is not null)
            {
                problem = Explain(await RemoveOrAddAsync(existing, here, cancellation));
            }

            await Task.Delay(RetryDelays.UntilReady, cancellation);
        }

        throw new IOException($"the cluster at {string.Join(", ", options.Introducers)} did not add this member: "
            + problem);
    }

    private static string Explain(RpcStatus status) =>
        status == EtcdErrors.Unhealthy || status == EtcdErrors.NotEnoughStartedMembers
            ? "one of its members is down, and with one more it would lack a majority. Start that one, or remove it"
        : status == EtcdErrors.NotLeader ? "it has no leader: most of its members must run"
        : $"{status.Message}";

    /// <summary>A member that is added and cannot start would block the next addition.</summary>
    private void RequireFreePorts()
    {
        foreach (IPEndPoint address in options.ListenPeerUrls.Select(url => url.ToIPEndPoint()).OfType<IPEndPoint>())
        {
            try
            {
                using var listener = new TcpListener(address);
                listener.Start();
            }
            catch (SocketException exception)
            {
                throw new IOException($"cannot listen for other members at {address}: {exception.Message}", exception);
            }
        }
    }

    /// <summary>One step: removes the member that was at this address, or adds this one.</summary>
    private async Task<RpcStatus> RemoveOrAddAsync(
        MemberListResponse existing, Member? here, CancellationToken cancellation)
    {
        if (existing.Members.FirstOrDefault(member => member != here && member.Name == options.Name) is { } sameName)
        {
            throw new IOException(
                $"the cluster has a member named {options.Name} at {string.Join(", ", sameName.PeerURLs)}: "
                + "remove it first, or choose another name");
        }

        if (here is not null && (await ListAsync(options.InitialAdvertisePeerUrls, cancellation)).List is not null)
        {
            throw new IOException($"the member {here.Name} runs at {string.Join(", ", _urls)}: choose another address");
        }

        PeerRequest request = here is null
            ? new(PeerRequestKind.MemberAdd, new MemberAddRequest { PeerURLs = { _urls } }.ToByteArray())
            : new(PeerRequestKind.MemberRemove, new MemberRemoveRequest { ID = here.ID }.ToByteArray());
        // Only the leader makes changes; the others reply that they do not lead.
        PeerCaller caller = CallerOf(new ClusterId(existing.Header.ClusterId));
        PeerResponse[] responses = await Task.WhenAll(
            from member in existing.Members
            where member != here
            select AskAsync(caller, new MemberId(member.ID), PeerUrls.Read(member.PeerURLs)[0], request, cancellation));
        return responses.Select(static response => response.Status).FirstOrDefault(
            static status => status != EtcdErrors.NotLeader && status.Code != StatusCode.Aborted, EtcdErrors.NotLeader);
    }

    /// <summary>The most recent list, or why there is none.</summary>
    private async Task<(MemberListResponse? List, string Obstacle)> ListAsync(
        IReadOnlyList<EndpointUrl> urls, CancellationToken cancellation)
    {
        PeerCaller caller = CallerOf(default);
        var request = new PeerRequest(PeerRequestKind.MemberList, default);
        PeerResponse[] responses =
            await Task.WhenAll(urls.Select(url => AskAsync(caller, default, url, request, cancellation)));
        return (
            responses.Where(static response => response.Status.IsOK)
                .OrderByDescending(static response => response.Index)
                .Select(static response => MemberListResponse.Parser.ParseFrom(response.Message.Span)).FirstOrDefault(),
            string.Join("; ", responses.Select(static response => response.Status.Message)));
    }

    /// <summary>Uses a made-up member id, because a caller that names the cluster needs one.</summary>
    private PeerCaller CallerOf(ClusterId cluster) => new(new PeerOptions
    {
        Cluster = cluster,
        Self = cluster.Value == 0 ? default : NodeIdentity.MemberOf(_urls, nameof(SelfIntroduction)),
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
