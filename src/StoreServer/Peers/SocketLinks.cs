using System.Net;
using Keelson.Base.Identity;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Peers;

/// <summary>Reaches other members over sockets, with TLS where their URLs ask for it.</summary>
/// <param name="local">See <see cref="PeerOptions.LocalAddress"/>.</param>
internal sealed class SocketLinks(PeerTls tls, IPAddress? local) : IPeerLinks
{
    public IPeerListener Listen(IReadOnlyList<EndpointUrl> urls, PeerContext context, IPeerEvents events) =>
        PeerListener.Start(urls, Secure(context.Options), events, context.Metrics, context.Logger);

    public IPeerTransport Connect(PeerContext context, IPeerEvents events) =>
        new PeerTransport(Secure(context.Options), events, context.Metrics, context.Logger);

    public Task<PeerResponse> CallAsync(
        PeerOptions from, MemberId to, EndpointUrl url, PeerRequest request, CancellationToken cancellationToken) =>
        new PeerCaller(Secure(from)).CallAsync(to, url, request, cancellationToken);

    private PeerOptions Secure(PeerOptions options) =>
        options with { LocalAddress = local, SecureOutgoing = tls.ConnectAsync, SecureIncoming = tls.AcceptAsync };
}
