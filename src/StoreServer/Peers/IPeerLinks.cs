using Keelson.Base.Identity;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// The network between members: sockets in production, and messages in virtual time in the simulation.
/// </summary>
internal interface IPeerLinks
{
    /// <exception cref="IOException">An address cannot be listened on.</exception>
    IPeerListener Listen(IReadOnlyList<EndpointUrl> urls, PeerContext context, IPeerEvents events);

    IPeerTransport Connect(PeerContext context, IPeerEvents events);

    /// <inheritdoc cref="PeerCaller.CallAsync(MemberId, EndpointUrl, PeerRequest, CancellationToken)"/>
    Task<PeerResponse> CallAsync(
        PeerOptions from, MemberId to, EndpointUrl url, PeerRequest request, CancellationToken cancellationToken);
}
