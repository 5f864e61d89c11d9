using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Kubernetes;
using Keelson.Chaos.Servers;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Objects.CoreV1;
using Keelson.Rpc;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>A master and the clients that call it.</summary>
internal sealed class MasterMachine : IApiServer, IDisposable
{
    private static readonly EtcdCallOptions NoRetry =
        new() { Retry = RetryRule.Never, Timeout = TimeSpan.FromSeconds(2) };

    private static readonly Uri Server = new("https://kubernetes:6443");

    private readonly HttpMessageInvoker _http;
    private readonly EtcdChannel _store;

    /// <param name="machine">Already started.</param>
    public MasterMachine(TestMachine machine)
    {
        Machine = machine;
        string folder = machine.DataDirectory;
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(Path.Combine(folder, "admin.kubeconfig"), null);
        var identity = new TlsIdentity(access.CABundle.Text, access.Certificate.Text, access.Key.Text);
        // The regular connection retries requests. This one sends each once, and only to this master.
        _http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            SslOptions = identity.CreateOptions(),
            UseProxy = false,
            EnableMultipleHttp2Connections = true,
            // Connections to a former address, or from before a reboot, end without notice.
            KeepAlivePingDelay = TimeSpan.FromSeconds(2),
            KeepAlivePingTimeout = TimeSpan.FromSeconds(11),
            ConnectTimeout = TimeSpan.FromSeconds(5),
            ConnectCallback = ConnectAsync,
        });
        Api = new ApiClient(new HttpConnection(_http, Server, "keelson-chaos"));
        _store = new EtcdChannel(new EtcdChannelOptions { Endpoints = [new Uri($"unix://{folder}/store.sock")] });
    }

    public string Name => Process.Name;

    public TestMachine Machine { get; }

    public SupervisedProcess Process => Machine.Server;

    public ApiClient Api { get; }

    /// <summary>Whether it answers a read, which needs a quorum, and its store member is a voter.</summary>
    /// <exception cref="MemberEndedException">It has exited on its own.</exception>
    public async Task<bool> ServesAsync(CancellationToken cancellation)
    {
        Process.RequireRunning();
        return Process.HasLoggedReady && await Api.FindAsync<Namespace>("", "default", cancellation) is not null
            && await FindStatusAsync() is { IsLearner: false };
    }

    public Task WaitUntilServingAsync() => Polling.UntilAsync($"{Name} serves", ServesAsync);

    /// <summary>The body of the response to a GET, whatever its status.</summary>
    public async Task<string> ReadAsync(string path, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(Server, path)) { Version = new(2, 0) };
        using HttpResponseMessage response = await _http.SendAsync(request, cancellation);
        return await response.Content.ReadAsStringAsync(cancellation);
    }

    /// <summary>The status of its store member; null without a response.</summary>
    public Task<StatusResponse?> FindStatusAsync() => CallAsync("Status", new StatusRequest(), StatusResponse.Parser);

    /// <summary>Transfers leadership if its store member is the leader.</summary>
    public Task MoveLeaderAsync(ulong member) =>
        CallAsync("MoveLeader", new MoveLeaderRequest { TargetID = member }, MoveLeaderResponse.Parser);

    public void Dispose()
    {
        _http.Dispose();
        _store.Dispose();
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(Machine.Address, context.DnsEndPoint.Port, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<TResponse?> CallAsync<TRequest, TResponse>(
        string name, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        RpcResult<TResponse> result = await _store.CallAsync(
            MessageMethod.Create<TRequest, TResponse>(MethodType.Unary, $"/etcdserverpb.Maintenance/{name}", parser),
            request,
            NoRetry);
        return result.IsOK ? result.Value : null;
    }
}
