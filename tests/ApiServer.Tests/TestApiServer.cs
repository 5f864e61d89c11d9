using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Etcd;
using Keelson.EtcdServer.Flags;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.ApiServer.Tests;

/// <summary>
/// An API server with its own store, on a free loopback port, and clients with different credentials.
/// </summary>
internal sealed class TestApiServer : IAsyncDisposable
{
    private readonly string _directory;
    private readonly StoreNode? _embedded;
    private readonly ApiServerNode _node;

    private TestApiServer(
        string directory, StoreNode? embedded, IKeyValueStore store, ApiServerNode node, CertificateFiles certificates)
    {
        _directory = directory;
        _embedded = embedded;
        _node = node;
        Store = store;
        Certificates = certificates;
        Admin = CreateClient(Certificates.LoadAdmin());
        Anonymous = CreateClient(certificate: null);
    }

    /// <summary>The store of the server.</summary>
    public IKeyValueStore Store { get; }

    /// <summary>The served kinds.</summary>
    public KindCatalog Kinds => _node.Kinds;

    public CertificateFiles Certificates { get; }

    public string KubeconfigPath => _node.KubeconfigPath;

    /// <summary>A cluster administrator.</summary>
    public HttpClient Admin { get; }

    public HttpClient Anonymous { get; }

    /// <param name="change">Changes the options; may be null.</param>
    /// <param name="store">The store to use; null for a new one.</param>
    /// <param name="clock">The time by which certificates are made and renewed; null for the true one.</param>
    /// <param name="logger">Null for none.</param>
    public static async Task<TestApiServer> StartAsync(
        Func<ApiServerOptions, ApiServerOptions>? change = null,
        IKeyValueStore? store = null,
        TimeProvider? clock = null,
        ILogger? logger = null)
    {
        string directory = Directory.CreateTempSubdirectory("keelson-api-").FullName;
        StoreNode? embedded = store is null ? await StartStoreAsync(directory) : null;
        store ??= embedded!.KeyValues!;
        var options = new ApiServerOptions
        {
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Certificates = new CertificateFiles(directory, clock ?? TimeProvider.System),
            DataDirectory = directory,
            ChecksPolicyTypes = false,
        };
        SharedTokenKey.WriteTo(directory);
        ApiServerNode node = await ApiServerNode.StartAsync(
            change is null ? options : change(options), store, logger ?? NullLogger.Instance);
        return new TestApiServer(directory, embedded, store, node, options.Certificates);
    }

    /// <param name="directory">For data and socket.</param>
    /// <param name="flags">Further flags of the store.</param>
    public static async Task<StoreNode> StartStoreAsync(string directory, params string[] flags)
    {
        string socket = $"unix://{Path.Combine(directory, "store.sock")}";
        var reading = (OptionsReading.Serve)OptionsReader.Read(
            [
                "--data-dir", Path.Combine(directory, "store"),
                "--listen-client-urls", socket, "--advertise-client-urls", socket,
                .. flags,
            ],
            new Dictionary<string, string>(),
            static _ => "");
        StoreNode? store = await StoreNode.StartAsync(reading.Options, NullLogger.Instance);
        Assert.That(store, Is.Not.Null);
        return store!;
    }

    /// <param name="certificate">The client certificate; null for an anonymous client.</param>
    public HttpClient CreateClient(X509Certificate2? certificate) => new(new SocketsHttpHandler
    {
        SslOptions = new SslClientAuthenticationOptions
        {
            LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate!,
            RemoteCertificateValidationCallback = IsOurs,
        },
    })
    {
        BaseAddress = new Uri(_node.Address),
        DefaultRequestVersion = HttpVersion.Version20,
        DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
    };

    /// <summary>Opens a raw connection as administrator, for malformed requests.</summary>
    public async Task<Stream> ConnectAsync(bool isHttp2 = false)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Admin.BaseAddress!.Port);
        var connection = new SslStream(new NetworkStream(socket, ownsSocket: true));
        await connection.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = Admin.BaseAddress.Host,
            ApplicationProtocols = isHttp2 ? [SslApplicationProtocol.Http2] : null,
            ClientCertificates = [Certificates.LoadAdmin()],
            RemoteCertificateValidationCallback = IsOurs,
        });
        return connection;
    }

    /// <summary>Sends a request as administrator.</summary>
    public async Task<(int Code, JsonNode Body)> SendAsync(HttpMethod method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(method, path);
        if (body is not null)
        {
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        }

        using HttpResponseMessage response = await Admin.SendAsync(request);
        return ((int)response.StatusCode, await ReadAsync(response));
    }

    /// <summary>The JSON document, or the text of a plain response.</summary>
    public static async Task<JsonNode> ReadAsync(HttpResponseMessage response)
    {
        string text = await response.Content.ReadAsStringAsync();
        bool isText = response.Content.Headers.ContentType?.MediaType == "text/plain";
        return isText ? JsonValue.Create(text) : JsonNode.Parse(text)!;
    }

    public async ValueTask DisposeAsync()
    {
        Admin.Dispose();
        Anonymous.Dispose();
        await _node.DisposeAsync();
        if (_embedded is not null)
        {
            await _embedded.DisposeAsync();
        }

        Certificates.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private bool IsOurs(object sender, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors) =>
        Certificates.Servers.HasSigned((X509Certificate2)shown!, Authority.ServerAuthentication, DateTimeOffset.Now);
}
