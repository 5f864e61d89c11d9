using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Keelson.Base;
using Keelson.Base.Net;

namespace Keelson.Remote.Calls;

/// <summary>Opens connections, with the certificates that the files have at that moment.</summary>
internal sealed class ServerDialer(RemoteStoreOptions options)
{
    /// <summary>Long enough for one lost packet, and short enough to try other servers within a call.</summary>
    private static readonly TimeSpan DialTimeout = TimeSpan.FromSeconds(4);

    /// <summary>etcd hangs up on pings that are less than 5 s apart (--grpc-keepalive-min-time).</summary>
    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan PingTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// With a callback, the gRPC library lets each call connect, which then knows whether it reached the server.
    /// </summary>
    public SocketsHttpHandler CreateHandler(Uri address, SslApplicationProtocol protocol)
    {
        var dialer = new StoreDialer(address);
        return new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            // Each watch has a stream, and a server may limit the streams of a connection.
            EnableMultipleHttp2Connections = true,
            PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan,
            KeepAlivePingDelay = PingInterval,
            KeepAlivePingTimeout = PingTimeout,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
            InitialHttp2StreamWindowSize = 1 << 20,
        }.DialWith((_, cancellation) => DialAsync(dialer, address, protocol, cancellation));
    }

    /// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
    public SslClientAuthenticationOptions ReadTls()
    {
        var policy = new X509ChainPolicy
        {
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        try
        {
            if (options.Authority is { } authority)
            {
                policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
                policy.CustomTrustStore.AddRange(ReadCertificates(authority));
            }

            return new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = policy,
                ClientCertificateContext = options.Certificate is { } own ? ReadOwn(own) : null,
            };
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            string?[] files = [options.Authority, options.Certificate, options.Key];
            throw new IOException($"{string.Join(", ", files.OfType<string>())}: {exception.Message}", exception);
        }
    }

    private static X509Certificate2Collection ReadCertificates(string path)
    {
        X509Certificate2Collection found = [];
        found.ImportFromPemFile(path);
        return found.Count > 0 ? found : throw new IOException($"expected PEM certificates in {path}, found none");
    }

    private SslStreamCertificateContext ReadOwn(string path)
    {
        X509Certificate2 pair = TlsKeys.MakeUsable(X509Certificate2.CreateFromPemFile(path, options.Key));
        return SslStreamCertificateContext.Create(pair, ReadCertificates(path), offline: true);
    }

    private async ValueTask<Stream> DialAsync(
        StoreDialer dialer, Uri address, SslApplicationProtocol protocol, CancellationToken cancellation)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(DialTimeout);
        Stream? stream = null;
        try
        {
            stream = await dialer.OpenAsync(timeout.Token);
            return StoreDialer.IsTls(address) ? await SecureAsync(stream, address, protocol, timeout.Token) : stream;
        }
        catch (Exception exception)
        {
            if (stream is not null)
            {
                await stream.DisposeAsync();
            }

            if (exception is OperationCanceledException && !cancellation.IsCancellationRequested)
            {
                throw new SocketException((int)SocketError.TimedOut);
            }

            throw;
        }
    }

    /// <summary>The handler uses a TLS stream as it is.</summary>
    private async ValueTask<SslStream> SecureAsync(
        Stream stream, Uri address, SslApplicationProtocol protocol, CancellationToken cancellation)
    {
        SslClientAuthenticationOptions tls = ReadTls();
        tls.ApplicationProtocols = [protocol];
        tls.TargetHost = StoreDialer.ToHttp(address).IdnHost;
        if (StoreDialer.IsUnix(address))
        {
            // Instead of localhost, the certificate may have what etcdctl expects: the file's name without a port.
            string name = Path.GetFileName(StoreDialer.NameOf(address)).Split(':')[0];
            tls.RemoteCertificateValidationCallback = (_, certificate, _, errors) => errors == SslPolicyErrors.None
                || (errors == SslPolicyErrors.RemoteCertificateNameMismatch && certificate is X509Certificate2 shown
                    && Uri.CheckHostName(name) != UriHostNameType.Unknown && shown.MatchesHostname(name));
        }

        var secured = new SslStream(stream);
        try
        {
            await secured.AuthenticateAsClientAsync(tls, cancellation);
            return secured;
        }
        catch
        {
            await secured.DisposeAsync();
            throw;
        }
    }
}
