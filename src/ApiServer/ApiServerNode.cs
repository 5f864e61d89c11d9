using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Pipeline;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Etcd;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer;

/// <summary>A running API server.</summary>
public sealed class ApiServerNode : IAsyncDisposable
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
    private ApiServerCore? _core;
    private CertificateRenewal? _renewal;

    private ApiServerNode(ApiServerOptions options, CertificateFiles certificates)
    {
        _address = options.AdvertisedAddress ?? ReachableBy(options.Listen.Address);
        RotatingCertificate serving = ServingTls.Load(
            certificates, "serving", [_address, .. options.ServiceRanges.Select(FirstAddressOf)], options.ExtraNames);
        _server = new HttpServer(new HttpServerOptions
        {
            Listen = [ListenAddress.Tcp(options.Listen, () => Tls(serving.Context))],
            IdleTimeout = IdleTimeout,
            StreamsPerConnectionMax = StreamsPerConnectionMax,
            ResponseHeaderEncoding = Encoding.UTF8,
            UnsentAnswers = options.UnsentAnswers,
        });
        RootCertificates = certificates.Servers.Certificate.ExportCertificatePem();
        KubeconfigPath = Path.Combine(Path.GetFullPath(options.DataDirectory), "admin.kubeconfig");
    }

    /// <summary>The URL for clients.</summary>
    public string Address => $"https://{EndPoint}";

    /// <summary>The CA certificates, in PEM form, by which clients verify the server.</summary>
    public string RootCertificates { get; }

    /// <summary>For a cluster administrator.</summary>
    public string KubeconfigPath { get; }

    /// <summary>The served kinds; they can change while the server runs.</summary>
    internal KindCatalog Kinds => _core!.Kinds;

    internal WatchCache.Cacher Cacher => _core!.Cacher;

    private IPEndPoint EndPoint => new(_address, ((IPEndPoint)_server.EndPoints[0]).Port);

    /// <exception cref="IOException">
    /// The address is in use, the data directory is not writable, or the store does not respond.
    /// </exception>
    /// <exception cref="FormatException">The token file is invalid.</exception>
    public static async Task<ApiServerNode> StartAsync(ApiServerOptions options, IKeyValueStore store, ILogger logger)
    {
        CertificateFiles certificates = options.Certificates;
        var node = new ApiServerNode(options, certificates);
        try
        {
            node._core = await ApiServerCore.StartAsync(options, store, node._server, options.Time, logger);
            await node._server.StartAsync(node._core.Application, CancellationToken.None);
            await node._core.AnnounceAsync(node.EndPoint);
            node._renewal = new CertificateRenewal(certificates, node.KubeconfigPath, node.Address, logger);
            node._renewal.Start();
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

    /// <summary>Includes a node of this process that has no port in metrics.k8s.io.</summary>
    /// <param name="summarize">Gives what the page /stats/summary of a node has.</param>
    public void AddNode(string name, Func<byte[]> summarize) => _core!.AddNode(name, summarize);

    /// <summary>Refuses new requests, waits for running ones, and ends watches.</summary>
    public Task StopAsync() => _server.StopAsync(DrainTimeout);

    public async ValueTask DisposeAsync()
    {
        await (_renewal?.DisposeAsync() ?? default);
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
            : listening.Equals(IPAddress.IPv6Any) ? IPAddress.IPv6Loopback
            : listening;

    /// <summary>The address of the service "kubernetes", by which pods reach the server.</summary>
    private static IPAddress FirstAddressOf(IPNetwork range)
    {
        byte[] bytes = range.BaseAddress.GetAddressBytes();
        bytes[^1] |= 1;
        return new IPAddress(bytes);
    }

    private static SslServerAuthenticationOptions Tls(SslStreamCertificateContext serving) => new()
    {
        ServerCertificateContext = serving,
        // Certificates are optional: clients without one are anonymous. They are verified for each request.
        ClientCertificateRequired = true,
        CertificateChainPolicy = ChainPolicies.Unverified(),
        RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is null or X509Certificate2,
    };
}
