using System.Net.Security;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.EtcdServer;
using Keelson.EtcdServer.Flags;
using Keelson.Rpc;
using Keelson.StoreServer.Tests.Peers;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Certificates;

/// <summary>A node that serves clients at an https URL, with its own directory.</summary>
internal sealed class SecureNode : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-secure-").FullName;
    private StoreNode _node = null!;

    public LogLines Log { get; } = new();

    public Uri Uri => new(_node.Addresses[0]);

    /// <param name="flags">etcd's flags, to which a directory and a free port are added.</param>
    public static async Task<SecureNode> StartAsync(params string[] flags)
    {
        var secure = new SecureNode();
        secure._node = await secure.TryStartAsync(flags) ?? throw new InvalidOperationException(
            string.Join('\n', secure.Log.All));
        return secure;
    }

    /// <summary>The log of a node that does not start.</summary>
    public static async Task<string> FailAsync(params string[] flags)
    {
        var secure = new SecureNode();
        Assert.That(await secure.TryStartAsync(flags), Is.Null);
        Directory.Delete(secure._directory, recursive: true);
        return string.Join('\n', secure.Log.All);
    }

    /// <summary>Puts a key over a new connection, without another try.</summary>
    public async Task<RpcStatus> PutAsync(SslClientAuthenticationOptions? tls, Uri? uri = null)
    {
        using EtcdChannel channel = Open(tls, uri);
        return (await channel.CallAsync(
            "/etcdserverpb.KV/Put",
            new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8("v") },
            PutResponse.Parser,
            new EtcdCallOptions { Retry = RetryRule.Never, Timeout = TestWait.Limit })).Status;
    }

    public EtcdChannel Open(SslClientAuthenticationOptions? tls, Uri? uri = null) =>
        new(new EtcdChannelOptions { Endpoints = [uri ?? Uri], Tls = tls });

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private Task<StoreNode?> TryStartAsync(string[] flags)
    {
        OptionsReading reading = OptionsReader.Read(
            [
                "--data-dir", _directory, "--listen-client-urls", "https://127.0.0.1:0",
                "--advertise-client-urls", "https://127.0.0.1:2379", .. flags,
            ],
            new Dictionary<string, string>(),
            static _ => "");
        Assert.That(reading, Is.InstanceOf<OptionsReading.Serve>(), () => $"{reading}");
        return EtcdInterfaces.StartNodeAsync(((OptionsReading.Serve)reading).Options, Log);
    }
}
