using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Pipeline;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Base.Net;
using Keelson.Etcd;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer;

/// <summary>A running API server.</summary>
internal sealed class ApiServerNode : IAsyncDisposable
{
    /// <summary>How long requests may take to finish at shutdown.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Idle connections are closed after this time (the same file: IdleTimeout).</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(90);

    /// <summary>
    /// Upstream's default is 100 (the same file). Clients that watch each of many namespaces separately exceed that,
    /// and their operators raise the limit to this value.
    /// </summary>
    private const int StreamsPerConnectionMax = 1000;

    private readonly HttpServer _server;
    private readonly IPAddress _address;
    private readonly ServerKeys _keys;
    private ApiServerCore? _core;
    private CertificateRenewal? _renewal;

    private ApiServerNode(ApiServerOptions options, ILogger logger)
    {
        _address = options.AdvertisedAddress ?? ReachableBy(options.Listen.Address);
        _keys = new ServerKeys(options.KeyFiles, options.Certificates, logger);
        (Func<SslStreamCertificateContext> serving, RootCertificates) =
            _keys.LoadServing([_address, .. options.ServiceRanges.Select(FirstAddressOf)], options.ExtraNames);
        _server = new HttpServer(new HttpServerOptions
        {
            Listen =
            [
                .. from port in options.ComponentPorts.Keys.Prepend(options.Listen.Port)
                   select ListenAddress.Tcp(new(options.Listen.Address, port), () => Tls(serving(), options)),
            ],
            IdleTimeout = IdleTimeout,
            StreamsPerConnectionMax = StreamsPerConnectionMax,
            ResponseHeaderEncoding = Encoding.UTF8,
            UnsentAnswers = options.UnsentAnswers,
            UsesSpareSocketThreads = true,
        });
        KubeconfigPath = Path.Combine(Path.GetFullPath(options.DataDirectory), "admin.kubeconfig");
    }

    /// <summary>The URL for clients.</summary>
    public string Address => $"https://{EndPoint}";

    /// <summary>The CA certificates, in PEM form, by which clients verify the server.</summary>
    public string RootCertificates { get => Issuer?.ServerCAs.Pem ?? field; }

    /// <summary>The newest version of Kubernetes that can be served, as /version has it.</summary>
    public static string Version => KubernetesVersion.Newest.ToGitVersion();

    /// <inheritdoc cref="ServerKeys.Issuer"/>
    public CertificateFiles? Issuer => _keys.Issuer;

    /// <summary>For a cluster administrator. Without an <see cref="Issuer"/> the file is not written.</summary>
    public string KubeconfigPath { get; }

    /// <summary>
    /// Completes when the cluster has become newer than this program, whose writes would drop fields. The owner must
    /// then dispose of the server.
    /// </summary>
    public Task Outdated => _core!.Outdated;

    /// <summary>The served kinds; they can change while the server runs.</summary>
    internal KindCatalog Kinds => _core!.Kinds;

    /// <summary>The meter behind the server's page /metrics.</summary>
    internal System.Diagnostics.Metrics.Meter Meter => _core!.Meter;

    internal WatchCache.Cacher Cacher => _core!.Cacher;

    internal Transport.Tunnels.NodeTunnels Tunnels => _core!.Tunnels;

    private IPEndPoint EndPoint => new(_address, ((IPEndPoint)_server.EndPoints[0]).Port);

    /// <exception cref="IOException">
    /// The address is in use, the data directory is not writable, or the store does not respond.
    /// </exception>
    /// <exception cref="FormatException">The token file is invalid.</exception>
    public static async Task<ApiServerNode> StartAsync(ApiServerOptions options, IKeyValueStore store, ILogger logger)
    {
        var node = new ApiServerNode(options, logger);
        try
        {
            node._core = await ApiServerCore.StartAsync(options, store, node._server, options.Time, logger);
            await node._server.StartAsync(node._core.Application, CancellationToken.None);
            await node._core.AnnounceAsync(node.EndPoint);
            string? kubeconfig = node.Issuer is null ? null : node.KubeconfigPath;
            node._renewal = options.Certificates is { } own ? new(own, kubeconfig, node.Address, logger) : null;
            node._renewal?.Start();
            logger.ServingApi(node.Address);
            return node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Creates a handler for clients in the same process. Their requests bypass the network and run as one user. The
    /// host in their URLs is ignored.
    /// </summary>
    /// <param name="user">A service account's name, for example: "system:serviceaccount:kube-system:default".</param>
    /// <param name="groups">"system:authenticated" and a service account's groups are added.</param>
    public HttpMessageHandler CreateHandler(string user, params string[] groups) =>
        new InProcessHandler(_core!.Application, KnownUser.Of(user, groups));

    /// <summary>Uses the CAs, token keys and encryption keys that the files have now.</summary>
    /// <exception cref="IOException">They cannot be used.</exception>
    internal Task ReloadKeysAsync() => _core!.ReloadKeysAsync();

    /// <summary>The key that signs the tokens of service accounts; the caller owns it.</summary>
    public AsymmetricAlgorithm LoadTokenKey() => _keys.LoadTokenKey();

    /// <summary>Includes a node of this process that has no port in metrics.k8s.io.</summary>
    /// <param name="summarize">Gives what the page /stats/summary of a node has.</param>
    public void AddNode(string name, Func<byte[]> summarize) => _core!.AddNode(name, summarize);

    /// <summary>Refuses new requests, waits for running ones, and ends watches.</summary>
    public Task StopAsync() => _server.StopAsync(DrainTimeout);

    public async ValueTask DisposeAsync()
    {
        if (_renewal is not null)
        {
            await _renewal.DisposeAsync();
        }

        await StopAsync();
        await _server.DisposeAsync();
        if (_core is not null)
        {
            await _core.DisposeAsync();
        }
    }

    /// <summary>Clients cannot connect to an unspecified address; on this machine the loopback address works.</summary>
    private static IPAddress ReachableBy(IPAddress listening) =>
        listening.Equals(IPAddress.Any) ? IPAddress.Loopback
            : listening.IsWildcard() ? HostAddresses.SourceFor(IPAddress.IPv6Loopback) ?? IPAddress.Loopback
            : listening;

    /// <summary>The address of the service "kubernetes", by which pods reach the server.</summary>
    private static IPAddress FirstAddressOf(IPNetwork range)
    {
        byte[] bytes = range.BaseAddress.GetAddressBytes();
        bytes[^1] |= 1;
        return new IPAddress(bytes);
    }

    private static SslServerAuthenticationOptions Tls(
        SslStreamCertificateContext serving, ApiServerOptions options) => new()
        {
            EnabledSslProtocols = options.TlsVersions,
            CipherSuitesPolicy = options.CipherSuites,
            ServerCertificateContext = serving,
            // Certificates are optional: clients without one are anonymous. They are verified for each request.
            ClientCertificateRequired = true,
            CertificateChainPolicy = ChainPolicies.Unverified(),
            RemoteCertificateValidationCallback = static (_, sent, chain, _) => ClientTrust.Receive(sent, chain),
        };
}
