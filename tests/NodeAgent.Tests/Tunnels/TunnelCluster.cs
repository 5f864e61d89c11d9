using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Transport.Tunnels;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Processes;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Tunnels;

/// <summary>API servers with the same CAs over one store. Each has a loopback address, and all have one port.</summary>
internal sealed class TunnelCluster : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("keelson-tunnels-").FullName;
    private readonly Dictionary<int, (ApiServerNode Server, CertificateFiles Files)> _masters = [];
    private readonly int _port = LoopbackPort.FindFree();
    private StoreNode _store = null!;

    /// <summary>Those of the first master, which may have stopped.</summary>
    public CertificateFiles Certificates { get; private set; } = null!;

    public ApiClient Admin => new(new HttpConnection(AskerOf(_masters.Keys.Min()), new Uri("https://any"), "tests"));

    public string NodeCA => Path.Combine(_root, "0", "pki", "node-ca.crt");

    public static async Task<TunnelCluster> StartAsync(int masters)
    {
        var cluster = new TunnelCluster();
        var socket = EndpointUrl.Unix(Path.Combine(cluster._root, "store.sock"));
        var options = new StoreServerOptions
        {
            DataDirectory = Path.Combine(cluster._root, "store"),
            ListenClientUrls = [socket],
            AdvertiseClientUrls = [socket],
        };
        cluster._store = (await StoreNode.StartAsync(options, NullLogger.Instance))!;
        cluster.Certificates = new CertificateFiles(Path.Combine(cluster._root, "0"), TimeProvider.System);
        SharedTokenKey.WriteTo(Path.Combine(cluster._root, "0"));
        for (int master = 1; master <= masters; master++)
        {
            await cluster.StartMasterAsync(master);
        }

        return cluster;
    }

    public IPEndPoint AddressOf(int master) => new(IPAddress.Parse($"127.0.1.{master}"), _port);

    /// <param name="listen">Null for the address that the master announces.</param>
    public async Task StartMasterAsync(int master, IPEndPoint? listen = null)
    {
        string directory = Path.Combine(_root, $"{master}");
        Directory.CreateDirectory(Path.Combine(directory, "pki"));
        foreach (string name in CertificateFiles.SharedFiles)
        {
            File.Copy(Path.Combine(_root, "0", "pki", name), Path.Combine(directory, "pki", name), overwrite: true);
        }

        var files = new CertificateFiles(directory, TimeProvider.System);
        var options = new ApiServerOptions
        {
            Listen = listen ?? AddressOf(master),
            AdvertisedAddress = AddressOf(master).Address,
            Certificates = files,
            DataDirectory = directory,
        };
        _masters[master] = (await ApiServerNode.StartAsync(options, _store.KeyValues!, NullLogger.Instance), files);
    }

    /// <summary>Has a running master trust only a new CA for clients, as at the end of a rotation.</summary>
    public void DropClientCA(int master)
    {
        Array.ForEach(Directory.GetFiles(Path.Combine(_root, $"{master}", "pki"), "client-ca.*"), File.Delete);
        _masters[master].Files.Reload();
    }

    public IReadOnlyList<TunnelLack> ListLacks(int master) => _masters[master].Server.Tunnels.ListLacks();

    public async Task StopMasterAsync(int master)
    {
        _masters.Remove(master, out var stopped);
        await stopped.Server.DisposeAsync();
        stopped.Files.Dispose();
    }

    /// <summary>Asks a master for the name that a node's own server gives; the error if there is none.</summary>
    public async Task<string> AskAsync(int master, string node)
    {
        using HttpMessageInvoker asker = AskerOf(master);
        using var request =
            new HttpRequestMessage(HttpMethod.Get, $"https://any/api/v1/nodes/{node}/proxy/keelson/name");
        using HttpResponseMessage response = await asker.SendAsync(request, default);
        return await response.Content.ReadAsStringAsync();
    }

    public async Task UntilReachedAsync(int master, string node)
    {
        using var limit = new CancellationTokenSource(TestWait.Limit);
        while (await AskAsync(master, node) is var answer && answer != node)
        {
            Assert.That(limit.IsCancellationRequested, Is.False, answer);
            await Task.Delay(50);
        }
    }

    public X509Certificate2 Issue(string subject, TimeSpan? validity = null) => Certificates.Clients.Sign(
        new X500DistinguishedName(subject),
        Authority.ClientAuthentication,
        null,
        DateTimeOffset.UtcNow,
        validity ?? TimeSpan.FromDays(1));

    public SslClientAuthenticationOptions TlsOf(X509Certificate2? certificate) => new()
    {
        LocalCertificateSelectionCallback = (_, _, _, _, _) => certificate!,
        RemoteCertificateValidationCallback = (_, shown, _, _) => Certificates.Servers.HasSigned(
            (X509Certificate2)shown!, Authority.ServerAuthentication, DateTimeOffset.Now),
    };

    /// <returns>The file's path.</returns>
    public string WriteKubeconfig(string node, IPEndPoint server, X509Certificate2 certificate)
    {
        string path = Path.Combine(_root, $"{node}.kubeconfig");
        WriteCertificate(node, certificate);
        File.WriteAllText(path, $"""
            clusters:
            - name: c
              cluster:
                server: https://{server}
                tls-server-name: kubernetes
                certificate-authority: {_root}/0/pki/serving-ca.crt
            users:
            - name: u
              user:
                client-certificate: {_root}/{node}.pem
                client-key: {_root}/{node}.pem
            contexts:
            - name: x
              context:
                cluster: c
                user: u
            current-context: x
            """);
        return path;
    }

    public void WriteCertificate(string node, X509Certificate2 certificate) => PrivateFiles.Write(
        Path.Combine(_root, $"{node}.pem"),
        $"{certificate.ExportCertificatePem()}\n{certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}\n");

    public async ValueTask DisposeAsync()
    {
        foreach (int master in _masters.Keys.ToArray())
        {
            await StopMasterAsync(master);
        }

        await _store.DisposeAsync();
        Certificates.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    private HttpMessageInvoker AskerOf(int master) =>
        new(_masters[master].Server.CreateHandler("admin", "system:masters"));
}
