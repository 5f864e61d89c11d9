using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Servers;

/// <summary>A real API server with a store of its own, and an administrator's clients of both kinds.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    private readonly string _directory;
    private readonly StoreNode _store;
    private readonly ApiServerNode _node;
    private readonly CertificateFiles _certificates;

    private TestServer(string directory, StoreNode store, ApiServerNode node, CertificateFiles certificates)
    {
        _directory = directory;
        _store = store;
        _node = node;
        _certificates = certificates;
    }

    /// <summary>Written by the server for an administrator.</summary>
    public string KubeconfigPath => _node.KubeconfigPath;

    public CertificateFiles Certificates => _certificates;

    public Etcd.IKeyValueStore Store => _store.KeyValues!;

    public string Address => _node.Address;

    /// <param name="prepare">Writes to the store before the server starts.</param>
    public static async Task<TestServer> StartAsync(
        Objects.KubernetesVersion? version = null, Func<Etcd.IKeyValueStore, Task>? prepare = null)
    {
        string directory = Directory.CreateTempSubdirectory("keelson-client-").FullName;
        var socket = EndpointUrl.Unix(Path.Combine(directory, "store.sock"));
        var options = new StoreServerOptions
        {
            DataDirectory = Path.Combine(directory, "store"),
            ListenClientUrls = [socket],
            AdvertiseClientUrls = [socket],
        };
        StoreNode store = (await StoreNode.StartAsync(options, NullLogger.Instance))!;
        if (prepare is not null)
        {
            await prepare(store.KeyValues!);
        }

        var certificates = new CertificateFiles(directory, TimeProvider.System);
        SharedTokenKey.WriteTo(directory);
        ApiServerNode node = await ApiServerNode.StartAsync(
            new ApiServerOptions
            {
                Listen = new IPEndPoint(IPAddress.Loopback, 0),
                Certificates = certificates,
                DataDirectory = directory,
                EmulatedVersion = version,
            },
            store.KeyValues!,
            NullLogger.Instance);
        return new TestServer(directory, store, node, certificates);
    }

    /// <summary>A client in the server's process.</summary>
    public ApiClient Connect(string user = "admin", params string[] groups) =>
        ClientOf(_node.CreateHandler(user, groups is [] ? ["system:masters"] : groups));

    /// <summary>An administrator's plain requests, in the server's process.</summary>
    public HttpMessageInvoker ConnectPlainly() => new(_node.CreateHandler("admin", "system:masters"));

    /// <summary>A client that comes over the network.</summary>
    public ApiClient ConnectOverHttps() => ClientOf(new SocketsHttpHandler { SslOptions = CreateTls() });

    /// <summary>An administrator's plain requests over the network.</summary>
    public HttpMessageInvoker ConnectPlainlyOverHttps() => new(new SocketsHttpHandler { SslOptions = CreateTls() });

    /// <summary>A client over the network with other credentials than the administrator's.</summary>
    public ApiClient ConnectWith(string? token, X509Certificate2? certificate)
    {
        SslClientAuthenticationOptions tls = CreateTls();
        tls.ClientCertificates = certificate is null ? null : [certificate];
        return ClientOf(new BearerHandler(token) { InnerHandler = new SocketsHttpHandler { SslOptions = tls } });
    }

    private SslClientAuthenticationOptions CreateTls()
    {
        return new SslClientAuthenticationOptions
        {
            ClientCertificates =
                [X509Certificate2.CreateFromPem(Find("client-certificate-data"), Find("client-key-data"))],
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { X509Certificate2.CreateFromPem(Find("certificate-authority-data")) },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        await _store.DisposeAsync();
        _certificates.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private string Find(string key) => Encoding.UTF8.GetString(Convert.FromBase64String(
        File.ReadLines(KubeconfigPath).First(line => line.Contains($"{key}:")).Split(':')[1].Trim()));

    private ApiClient ClientOf(HttpMessageHandler handler) =>
        new(new HttpConnection(new HttpMessageInvoker(handler), new Uri(_node.Address), "keelson-tests"));

    private sealed class BearerHandler(string? token) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.Headers.Authorization = token is null ? null : new("Bearer", token);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
