using System.Net;
using Google.Protobuf;
using Grpc.Core;
using Keelson.Chaos.Servers;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Objects.CoreV1;
using Keelson.Rpc;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>A master and the clients that call it.</summary>
internal sealed class MasterMachine : IDisposable
{
    private static readonly EtcdCallOptions NoRetry =
        new() { Retry = RetryRule.Never, Timeout = TimeSpan.FromSeconds(2) };

    private readonly HttpMessageInvoker _http;
    private readonly EtcdChannel _store;

    /// <param name="process">Its process, already started.</param>
    /// <param name="address">Where it listens.</param>
    public MasterMachine(ServerProcess process, IPAddress address)
    {
        Process = process;
        string folder = Path.Combine(Sandbox.Folder, Name);
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(Path.Combine(folder, "admin.kubeconfig"), null);
        var identity = new TlsIdentity(access.Authorities.Text, access.Certificate.Text, access.Key.Text);
        // The regular connection retries requests. This one sends each once, and only to this master.
        _http = new HttpMessageInvoker(new SocketsHttpHandler
        {
            SslOptions = identity.CreateOptions(),
            UseProxy = false,
            EnableMultipleHttp2Connections = true,
        });
        Api = new ApiClient(new HttpConnection(_http, new Uri($"https://{address}:6443"), "keelson-chaos"));
        _store = new EtcdChannel(new EtcdChannelOptions { Endpoints = [new Uri($"unix://{folder}/store.sock")] });
    }

    public string Name => Process.Name;

    public ServerProcess Process { get; }

    public ApiClient Api { get; }

    /// <summary>Whether it answers a read, which needs a quorum, and its store member is a voter.</summary>
    /// <exception cref="MemberEndedException">It has exited on its own.</exception>
    public async Task<bool> ServesAsync(CancellationToken cancellation)
    {
        Process.RequireRunning();
        return Process.HasLoggedReady && await Api.FindAsync<Namespace>("", "default", cancellation) is not null
            && await FindStatusAsync() is { IsLearner: false };
    }

    /// <summary>The status of its store member; null without an answer.</summary>
    public Task<StatusResponse?> FindStatusAsync() => CallAsync("Status", new StatusRequest(), StatusResponse.Parser);

    /// <summary>Transfers leadership if its store member is the leader.</summary>
    public Task MoveLeaderAsync(ulong member) =>
        CallAsync("MoveLeader", new MoveLeaderRequest { TargetID = member }, MoveLeaderResponse.Parser);

    public void Dispose()
    {
        _http.Dispose();
        _store.Dispose();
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
