using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Keelson.Etcd;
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

    private readonly NonMemberClient _cluster = new(options, tls);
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
            (MemberListResponse? existing, problem) = await _cluster.ListAsync(options.Introducers, cancellation);
            Member? here = existing is null ? null : ExistingMembers.FindAt(existing, options);
            if (here is not null && !QuorumRules.IsStarted(here))
            {
                return existing!;
            }

            if (existing is not null)
            {
                problem = await RemoveOrAddAsync(existing, here, cancellation);
            }

            await Task.Delay(RetryDelays.UntilReady, cancellation);
        }

        throw new IOException($"the cluster at {string.Join(", ", options.Introducers)} did not add this member: "
            + problem);
    }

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
    private async Task<string> RemoveOrAddAsync(
        MemberListResponse existing, Member? here, CancellationToken cancellation)
    {
        if (existing.Members.FirstOrDefault(member => member != here && member.Name == options.Name) is { } sameName)
        {
            throw new IOException(
                $"the cluster has a member named {options.Name} at {string.Join(", ", sameName.PeerURLs)}: "
                + "remove it first, or choose another name");
        }

        if (here is not null
            && (await _cluster.ListAsync(options.InitialAdvertisePeerUrls, cancellation)).List is not null)
        {
            throw new IOException($"the member {here.Name} runs at {string.Join(", ", _urls)}: choose another address");
        }

        if (here is null)
        {
            return await _cluster.AskToBeAddedAsync(existing, cancellation);
        }

        byte[] removal = new MemberRemoveRequest { ID = here.ID }.ToByteArray();
        return await _cluster.AskForChangeAsync(existing, new(PeerRequestKind.MemberRemove, removal), cancellation);
    }
}
