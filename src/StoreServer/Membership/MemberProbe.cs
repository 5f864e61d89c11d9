using Keelson.Etcd;
using Keelson.Store.Host;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Asks members for their cluster's member list at their peer URLs, where they answer even while they wait for a quorum
/// and serve no clients.
/// </summary>
/// <param name="security">A member's certificate files.</param>
/// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
public sealed class MemberProbe(TransportSecurity security)
{
    private readonly PeerCaller _caller = new(new PeerOptions
    {
        Cluster = default,
        Self = default,
        Random = new SystemRandom(),
        SecureOutgoing = new PeerTls(
            new TransportTls(security, TlsLimits.Of(new StoreServerOptions())), checksAddresses: false).ConnectAsync,
    });

    /// <summary>
    /// The peers that a member knew last, with <see cref="StoreServerOptions.PeersCopy"/> for a directory that is lost.
    /// </summary>
    public static IReadOnlyList<Member> ReadKnown(string directory, string? copy) =>
    [
        .. from peer in PeersFile.Exists(directory) ? PeersFile.Read(directory) : PeersFile.ReadFile(copy)
           select PeerUrls.ToMember(peer),
    ];

    /// <exception cref="IOException">The member does not respond, or refuses.</exception>
    public async Task<MemberListResponse> ListMembersAsync(string address, CancellationToken cancellation)
    {
        EndpointUrl at = PeerUrls.Parse([address])?[0] ?? throw new IOException($"\"{address}\" is no URL");
        try
        {
            PeerResponse response =
                await _caller.CallAsync(
                    default, at, new PeerRequest(PeerRequestKind.MemberList, default), cancellation);
            return response.Status.IsOK
                ? MemberListResponse.Parser.ParseFrom(response.Message.Span)
                : throw new IOException(response.Status.Message);
        }
        catch (PeerUnreachableException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
