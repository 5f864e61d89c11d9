using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base.Net;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Peers;

/// <summary>Encrypts the connections between members whose URLs ask for it.</summary>
/// <param name="checksAddresses">
/// Whether a member must connect from an address that its certificate names, if it names any.
/// </param>
internal sealed class PeerTls(TransportTls tls, bool checksAddresses)
{
    /// <exception cref="PeerProtocolException">The handshake failed; nothing was sent.</exception>
    public async Task<Stream> ConnectAsync(Stream stream, EndpointUrl url, CancellationToken cancellationToken)
    {
        if (!url.IsTls)
        {
            return stream;
        }

        SslClientAuthenticationOptions options = tls.Connect(url.IsUnix ? "localhost" : url.Host);
        return await SecureAsync(stream, async secured =>
        {
            await secured.AuthenticateAsClientAsync(options, cancellationToken);
            if (tls.IsDismissed(secured.RemoteCertificate))
            {
                throw new AuthenticationException("its certificate was revoked when it left the cluster");
            }
        });
    }

    /// <exception cref="PeerProtocolException">
    /// The handshake failed, or the other side's certificate is refused.
    /// </exception>
    public async Task<Stream> AcceptAsync(Stream stream, EndpointUrl url, CancellationToken cancellationToken)
    {
        if (!url.IsTls)
        {
            return stream;
        }

        EndPoint? remote = (stream as NetworkStream)?.Socket.RemoteEndPoint.Unmapped();
        return await SecureAsync(stream, async secured =>
        {
            await secured.AuthenticateAsServerAsync(tls.Accept(), cancellationToken);
            secured.IsFromDismissed = tls.IsDismissed(secured.RemoteCertificate);
            if (checksAddresses && remote is IPEndPoint address
                && secured.RemoteCertificate is X509Certificate2 presented
                && await CertificateAddress.FindErrorAsync(
                    presented, address.Address, new NameRecords(), cancellationToken) is { } error)
            {
                throw new AuthenticationException(error);
            }
        });
    }

    private static async Task<Stream> SecureAsync(Stream stream, Func<PeerStream, Task> authenticate)
    {
        var secured = new PeerStream(stream);
        try
        {
            await authenticate(secured);
            return secured;
        }
        catch (Exception exception)
        {
            await secured.DisposeAsync();
            if (exception is AuthenticationException or IOException)
            {
                throw new PeerProtocolException($"TLS handshake: {exception.GetBaseException().Message}");
            }

            throw;
        }
    }
}
