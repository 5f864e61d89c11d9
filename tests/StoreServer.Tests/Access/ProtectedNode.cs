using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>
/// A node that asks for users: <c>root</c>, and <c>ann</c>, who may read and write <c>/open</c>, and write
/// <c>/blind</c>.
/// </summary>
internal sealed class ProtectedNode : IAsyncDisposable
{
    private const string Users = "/etcdserverpb.Auth/";

    /// <summary>What they cost otherwise is bcrypt's business.</summary>
    private static readonly string[] CheapHashes = ["--bcrypt-cost", "4"];

    private ProtectedNode(TestNode node)
    {
        Node = node;
    }

    public TestNode Node { get; }

    /// <summary>The token of root.</summary>
    public string Root { get; private set; } = "";

    /// <summary>The token of ann.</summary>
    public string Ann { get; private set; } = "";

    /// <param name="flags">Those of etcd.</param>
    public static Task<ProtectedNode> StartAsync(params string[] flags) =>
        StartLoggedAsync(NullLogger.Instance, flags);

    /// <param name="directory">The data directory, which is deleted with the node.</param>
    public static async Task<ProtectedNode> StartInAsync(string directory) =>
        await ProtectAsync(await TestNode.StartInAsync(directory, CheapHashes));

    /// <summary>Starts on data that has these users already. The directory stays.</summary>
    public static async Task<ProtectedNode> OpenAsync(string directory)
    {
        var node = new ProtectedNode(await TestNode.StartInAsync(directory, CheapHashes));
        node.Node.KeepsDirectory = true;
        await node.LogInAsync();
        return node;
    }

    /// <inheritdoc cref="StartAsync"/>
    public static async Task<ProtectedNode> StartLoggedAsync(ILogger log, params string[] flags) =>
        await ProtectAsync(await TestNode.StartLoggedAsync(log, [.. CheapHashes, .. flags]));

    private static async Task<ProtectedNode> ProtectAsync(TestNode started)
    {
        var node = new ProtectedNode(started);
        await node.CallAsync("", "UserAdd", new AuthUserAddRequest { Name = "root", Password = "root" });
        await node.CallAsync("", "UserAdd", new AuthUserAddRequest { Name = "ann", Password = "secret" });
        await node.CallAsync("", "RoleAdd", new AuthRoleAddRequest { Name = "some" });
        await node.CallAsync("", "UserGrantRole", new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await node.CallAsync("", "UserGrantRole", new AuthUserGrantRoleRequest { User = "ann", Role = "some" });
        await node.GrantAsync("/open", Permission.Types.Type.Readwrite);
        await node.GrantAsync("/blind", Permission.Types.Type.Write);
        await node.Node.CallAsync(
            "/etcdserverpb.Lease/LeaseGrant", new LeaseGrantRequest { ID = AccessProbes.Lease, TTL = 3600 },
            LeaseGrantResponse.Parser);
        await node.Node.CallAsync(
            "/etcdserverpb.KV/Put",
            new PutRequest { Key = ByteString.CopyFromUtf8("/closed"), Lease = AccessProbes.Lease },
            PutResponse.Parser);
        await node.CallAsync("", "AuthEnable", new AuthEnableRequest());
        await node.LogInAsync();
        return node;
    }

    private async Task LogInAsync()
    {
        Root = await AuthenticateAsync("root", "root");
        Ann = await AuthenticateAsync("ann", "secret");
    }

    public Task GrantAsync(string key, Permission.Types.Type type) => CallAsync(
        Root, "RoleGrantPermission", new AuthRoleGrantPermissionRequest
        {
            Name = "some",
            Perm = new Permission { Key = ByteString.CopyFromUtf8(key), PermType = type },
        });

    public Task RevokeAsync(string key) => CallAsync(
        Root, "RoleRevokePermission",
        new AuthRoleRevokePermissionRequest { Role = "some", Key = ByteString.CopyFromUtf8(key) });

    public async Task<string> AuthenticateAsync(string name, string password)
    {
        RpcResult<AuthenticateResponse> result = await Node.Channel.CallAsync(
            Users + "Authenticate", new AuthenticateRequest { Name = name, Password = password },
            AuthenticateResponse.Parser, EtcdCallOptions.None);
        Assert.That(result.Status, Is.EqualTo(RpcStatus.OK));
        return result.Value!.Token;
    }

    /// <summary>A call about users that must succeed.</summary>
    public async Task CallAsync(string token, string method, IMessage request) =>
        Assert.That(await TryAsync(token, Users + method, request), Is.EqualTo(RpcStatus.OK), method);

    public Task<RpcStatus> PutAsync(string token, string key) =>
        TryAsync(token, "/etcdserverpb.KV/Put", new PutRequest { Key = ByteString.CopyFromUtf8(key) });

    public Task<RpcStatus> GetAsync(string token, string key) =>
        TryAsync(token, "/etcdserverpb.KV/Range", new RangeRequest { Key = ByteString.CopyFromUtf8(key) });

    /// <summary>Sends one request; the status of the call, or why a watch was refused.</summary>
    public async Task<RpcStatus> TryAsync(string token, string path, IMessage request)
    {
        await using ByteStream stream = Open(token, path);
        request.WriteTo(stream.Begin());
        await stream.SendAsync();
        await stream.CompleteSendingAsync();
        if (request is WatchRequest)
        {
            ReadOnlyMemory<byte>? response = await stream.ReadAsync();
            WatchResponse created = WatchResponse.Parser.ParseFrom(response!.Value.Span);
            return created.Canceled ? new RpcStatus(StatusCode.Canceled, created.CancelReason) : RpcStatus.OK;
        }

        while (await stream.ReadAsync() is not null)
        {
        }

        return stream.Status ?? default;
    }

    public ByteStream Open(string token, string path) => Node.Channel.OpenStream(path, new EtcdCallOptions
    {
        Timeout = TimeSpan.FromSeconds(30),
        Metadata = token.Length > 0 ? [new("token", token)] : [],
    });

    public ValueTask DisposeAsync() => Node.DisposeAsync();
}
