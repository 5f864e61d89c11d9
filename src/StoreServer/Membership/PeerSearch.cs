using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// While a member has no leader, asks every address that it knows who is there and where the others are. Two members
/// that have both moved find each other only through a third.
/// </summary>
internal sealed class PeerSearch(
    MemberEngine member, PeerNetwork network, ClusterId cluster, StoreServerOptions options)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns when it is stopped.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await Task.Delay(Interval, stopping).IgnoreCancellation();
            if (!stopping.IsCancellationRequested && member.Running is null or { Status.Leader.Value: 0 })
            {
                await Task.WhenAll(
                    network.ListUrls().Union(options.Introducers).Select(url => AskAsync(url, stopping)));
            }
        }
    }

    private async Task AskAsync(EndpointUrl url, CancellationToken stopping)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        timeout.CancelAfter(RequestTimeout);
        try
        {
            PeerResponse response = await network.ListMembersAsync(url, timeout.Token);
            if (response.Status.IsOK)
            {
                Learn(url, MemberListResponse.Parser.ParseFrom(response.Message.Span));
            }
        }
        catch (Exception exception) when (exception is PeerUnreachableException or IOException
            or OperationCanceledException)
        {
            // The transport logs members that cannot be reached.
        }
    }

    private void Learn(EndpointUrl url, MemberListResponse list)
    {
        if (list.Header?.ClusterId != cluster.Value)
        {
            return;
        }

        network.Suggest(new Peer(new MemberId(list.Header.MemberId), [url]));
        foreach (Member other in list.Members.Where(member => member.ID != list.Header.MemberId))
        {
            network.Suggest(new Peer(new MemberId(other.ID), PeerUrls.Read(other.PeerURLs)));
        }
    }
}
