using System.Net;
using System.Net.Sockets;
using Keelson.Client.Connections;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests.Connections;

/// <summary>Goal: a program connects with nothing but a configuration, and notices when the server is gone.</summary>
[Category("Long")]
public sealed class ConnectionTests
{
    private TestServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await TestServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Kubeconfig_IsAllThatAClientNeeds()
    {
        var client = ApiClient.FromKubeconfig(_server.KubeconfigPath);
        Namespace found = await client.GetAsync<Namespace>("", "default");
        Assert.That(found.Status.Phase, Is.EqualTo("Active"));
    }

    [TestCase("as: guest", false)]
    [TestCase("as: guest, as-groups: [crew, 'system:masters', cooks]", true)]
    [TestCase("as: guest, as-groups: ['crew, system:masters']", false)]
    public async Task Administrator_AsAnotherUser_HasThatUsersRights(string fields, bool isAllowed)
    {
        string path = $"{_server.KubeconfigPath}.{Guid.NewGuid()}";
        string own = await File.ReadAllTextAsync(_server.KubeconfigPath);
        await File.WriteAllTextAsync(
            path, own.Replace("client-key-data:", $"<<: {{{fields}}}\n    client-key-data:", StringComparison.Ordinal));
        Exception? error = await VirtualThread.CatchAsync(ApiClient.FromKubeconfig(path).ListAsync<Secret>());
        Assert.That(error?.Message, isAllowed ? Is.Null : Does.Contain("User \"guest\" cannot list"));
    }

    [TestCase("")]
    [TestCase(".")]
    [TestCase("..")]
    public async Task Deletion_WithoutAProperName_DeletesNothingElse(string name)
    {
        var client = ApiClient.FromKubeconfig(_server.KubeconfigPath);
        string space = $"names-{name.Length}";
        await client.CreateAsync(new Namespace { Metadata = { Name = space } });
        await client.CreateAsync(new ConfigMap { Metadata = { Namespace = space, Name = "kept" } });
        Exception? error = await VirtualThread.CatchAsync(client.DeleteAsync<ConfigMap>(space, name));
        Assert.That((error as ApiException)?.Reason, Is.EqualTo("BadRequest"));
        Assert.That(await client.FindAsync<ConfigMap>(space, "kept"), Is.Not.Null);
    }

    [Test]
    public async Task Environment_NamesTheConfiguration_AsForKubectl()
    {
        string? before = Environment.GetEnvironmentVariable("KUBECONFIG");
        Environment.SetEnvironmentVariable("KUBECONFIG", $"{_server.KubeconfigPath}.missing:{_server.KubeconfigPath}");
        try
        {
            var client = ApiClient.FromKubeconfig();
            Assert.That((await client.GetAsync<Namespace>("", "default")).Metadata.Name, Is.EqualTo("default"));
        }
        finally
        {
            Environment.SetEnvironmentVariable("KUBECONFIG", before);
        }
    }

    [Test]
    public async Task ServerOfAnotherAuthority_IsNotTrusted()
    {
        await using TestServer other = await TestServer.StartAsync();
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(_server.KubeconfigPath, null) with
        {
            CABundle = ConfigurationFiles.ReadKubeconfig(other.KubeconfigPath, null).CABundle,
        };
        var client = new ApiClient(ServerConnector.Connect(access, "tests", TimeProvider.System));
        Exception? error = await VirtualThread.CatchAsync(client.GetAsync<Namespace>("", "default"));
        Assert.That(error, Is.TypeOf<HttpRequestException>());
        Assert.That(error!.Message, Does.Contain("certificate"));
    }

    /// <summary>Whoever follows the server goes on then, instead of reading everything again.</summary>
    [Test]
    public async Task ServerThatAcceptsNobody_CannotBeReached()
    {
        using var deaf = new TcpListener(IPAddress.Loopback, 0);
        deaf.Start();
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(_server.KubeconfigPath, null);
        int port = ((IPEndPoint)deaf.LocalEndpoint).Port;
        access = access with { Server = new UriBuilder(access.Server) { Port = port }.Uri };
        var client = new ApiClient(
            ServerConnector.Connect(access, "tests", TimeProvider.System, TimeSpan.FromSeconds(2)));
        Exception? error = await VirtualThread.CatchAsync(client.GetAsync<Namespace>("", "default"));
        Assert.That(error, Is.TypeOf<HttpRequestException>());
    }

    /// <summary>Method: a relay on the way stops passing bytes on, but keeps the connection open.</summary>
    [Test]
    public async Task WatchOfASilentServer_Ends()
    {
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(_server.KubeconfigPath, null);
        using var relay = new SilencedRelay(access.Server.Port);
        access = access with { Server = new UriBuilder(access.Server) { Port = relay.Port }.Uri };
        var client = new ApiClient(
            ServerConnector.Connect(access, "tests", TimeProvider.System, TimeSpan.FromSeconds(2)));
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        Exception? error;
        do
        {
            // The two seconds also limit the handshake, for which a busy machine may need longer.
            error = await VirtualThread.CatchAsync(WatchAsync(client, relay.Silence, limit.Token));
        }
        while (error is HttpRequestException && !relay.IsSilent && !limit.IsCancellationRequested);

        Assert.That(error, Is.InstanceOf<IOException>(), $"{error}");
    }

    private static async Task WatchAsync(ApiClient client, Action onEvent, CancellationToken cancellation)
    {
        await foreach (WatchEvent<Namespace> _ in client.WatchAsync<Namespace>(cancellation: cancellation))
        {
            onEvent();
        }
    }

    private sealed class SilencedRelay : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly CancellationTokenSource _silence = new();
        private readonly List<Socket> _sockets = [];
        private readonly int _target;

        public SilencedRelay(int target)
        {
            _target = target;
            _listener.Start();
            _ = AcceptAsync();
        }

        public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

        public bool IsSilent => _silence.IsCancellationRequested;

        public void Silence() => _silence.Cancel();

        public void Dispose()
        {
            _silence.Cancel();
            _listener.Dispose();
            _sockets.ForEach(static socket => socket.Dispose());
        }

        private async Task AcceptAsync()
        {
            while (!_silence.IsCancellationRequested)
            {
                Socket client = await _listener.AcceptSocketAsync(_silence.Token);
                var server = new Socket(SocketType.Stream, ProtocolType.Tcp);
                _sockets.AddRange([client, server]);
                await server.ConnectAsync(IPAddress.Loopback, _target);
                _ = PassAsync(client, server);
                _ = PassAsync(server, client);
            }
        }

        private async Task PassAsync(Socket from, Socket to)
        {
            byte[] buffer = new byte[1 << 16];
            int count;
            while ((count = await from.ReceiveAsync(buffer, _silence.Token)) > 0)
            {
                await to.SendAsync(buffer.AsMemory(0, count), _silence.Token);
            }
        }
    }
}
