using System.Net.Security;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Client;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>Goal: a node in a process of its own does what one in the API server's process does.</summary>
[NonParallelizable]
[Category("System")]
internal sealed class NodeCommandTests
{
    private string _directory = null!;
    private TestContainerd _containerd = null!;
    private KeelsonProcess _server = null!;
    private KeelsonProcess _node = null!;

    private string Kubeconfig => Path.Combine(_directory, "admin.kubeconfig");

    [SetUp]
    public async Task StartAsync()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        _directory = Directory.CreateTempSubdirectory("keelson-node-").FullName;
        _containerd = await TestContainerd.StartAsync();
        _server = KeelsonProcess.Start("up", "--data-dir", _directory, "--api-port", "0", "--simulated-nodes", "0");
        await _server.WaitForLineAsync("ready");
        _node = KeelsonProcess.Start(
        [
            "node", "--kubeconfig", Kubeconfig, "--container-runtime-endpoint", _containerd.Socket,
            "--hostname-override", "annex", "--node-ip", "127.0.0.1", "--port", "0",
            "--root-dir", Path.Combine(_directory, "annex"),
            "--client-ca-file", Path.Combine(_directory, "pki", "node-ca.crt"), .. KeelsonProcess.WithoutNetwork,
        ]);
        await _node.WaitForLineAsync("node annex is registered");
    }

    [TearDown]
    public async Task StopAsync()
    {
        if (_containerd is not null)
        {
            _node.Dispose();
            _server.Dispose();
            await _containerd.DisposeAsync();
            Directory.Delete(_directory, recursive: true);
        }
    }

    [Test]
    public async Task LogsAndPrograms_ComeThroughTheApiServer_FromAnotherProcess()
    {
        var client = ApiClient.FromKubeconfig(Kubeconfig);
        var pod = new Pod
        {
            Metadata = { Name = "cook", Namespace = "default" },
            Spec = { Containers = [new Container
            {
                Name = "main",
                Image = TestContainerd.Image,
                Command = ["sh", "-c", "echo breakfast; sleep 1000"],
            }] },
        };
        pod.Spec.TerminationGracePeriodSeconds = 1;
        pod = await client.CreateAsync(pod);
        for (int tries = 0; (await client.GetAsync<Pod>("default", "cook")).Status.Phase != "Running"; tries++)
        {
            Assert.That(tries, Is.LessThan(600), _node.Text);
            await Task.Delay(100);
        }

        string pods = $"{ServerAddress()}/api/v1/namespaces/default/pods/cook";
        using var http = new HttpMessageInvoker(new SocketsHttpHandler { SslOptions = CreateTls() });
        // A pod runs before its first line has reached the log.
        Assert.That(() => GetAsync(http, $"{pods}/log"), Is.EqualTo("breakfast\n").After(60_000, 50));
        using var socket = new ClientWebSocket();
        socket.Options.AddSubProtocol("v4.channel.k8s.io");
        await socket.ConnectAsync(
            new Uri($"{pods.Replace("https:", "wss:")}/exec?stdout=true&command=echo&command=lunch"), http, default);
        Assert.That(await ReadAsync(socket), Does.StartWith("\u0001lunch\n"));

        string[] Links() => Directory.GetFiles("/var/log/containers", "cook_default_main-*.log");
        string link = Links().Single(item => new FileInfo(item).LinkTarget!.Contains(pod.Metadata.Uid));
        await client.DeleteAsync(pod);
        string files = Path.Combine(_directory, "annex", "node", "pods");
        Assert.That(() => Directory.GetDirectories(files), Is.Empty.After(30_000, 50));
        Assert.That(Links(), Does.Not.Contain(link));
    }

    private static async Task<string> GetAsync(HttpMessageInvoker http, string address)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address);
        using HttpResponseMessage response = await http.SendAsync(request, default);
        return await response.Content.ReadAsStringAsync();
    }

    private static async Task<string> ReadAsync(ClientWebSocket socket)
    {
        var text = new StringBuilder();
        byte[] block = new byte[4096];
        while (true)
        {
            ValueWebSocketReceiveResult read = await socket.ReceiveAsync(block.AsMemory(), default);
            if (read.MessageType == WebSocketMessageType.Close)
            {
                return text.ToString();
            }

            // Each stream begins with an empty message.
            text.Append(read.Count > 1 ? Encoding.UTF8.GetString(block, 0, read.Count) : "");
        }
    }

    private string ServerAddress() => File.ReadLines(Kubeconfig)
        .First(static line => line.Contains("server:", StringComparison.Ordinal)).Split("server:")[1].Trim();

    private SslClientAuthenticationOptions CreateTls()
    {
        string pki = Path.Combine(_directory, "pki");
        return new SslClientAuthenticationOptions
        {
            ClientCertificates =
            [
                X509Certificate2.CreateFromPemFile(Path.Combine(pki, "admin.crt"), Path.Combine(pki, "admin.key")),
            ],
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore =
                {
                    X509CertificateLoader.LoadCertificateFromFile(Path.Combine(pki, "serving-ca.crt")),
                },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        };
    }
}
