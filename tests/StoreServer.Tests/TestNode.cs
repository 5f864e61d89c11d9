using System.Buffers;
using Google.Protobuf;
using Keelson.Etcd.Client;
using Keelson.EtcdServer;
using Keelson.EtcdServer.Flags;
using Keelson.Rpc;
using Keelson.StoreServer.Options;
using Keelson.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Tests;

/// <summary>A node on a free loopback port with its own directory, and a client for it.</summary>
internal sealed class TestNode : IAsyncDisposable
{
    private readonly string _directory;

    private TestNode(string directory, StoreNode node)
    {
        _directory = directory;
        Node = node;
        Uri = new Uri(node.Addresses[0]);
        Channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [Uri] });
    }

    public StoreNode Node { get; }

    public Uri Uri { get; }

    public EtcdChannel Channel { get; }

    public HttpClient Http { get; } = new();

    /// <summary>The data directory stays, for another start.</summary>
    public bool KeepsDirectory { get; set; }

    /// <param name="flags">The flags of etcd. The directory and a free port are added.</param>
    public static Task<TestNode> StartAsync(params string[] flags) =>
        StartInAsync(Directory.CreateTempSubdirectory("keelson-node-").FullName, flags);

    /// <param name="directory">The data directory, which is deleted with the node.</param>
    /// <param name="flags">The flags of etcd. The directory and a free port are added.</param>
    public static Task<TestNode> StartInAsync(string directory, params string[] flags) =>
        StartInAsync(directory, NullLogger.Instance, flags);

    /// <summary>The same with a log.</summary>
    public static Task<TestNode> StartLoggedAsync(ILogger log, params string[] flags) =>
        StartInAsync(Directory.CreateTempSubdirectory("keelson-node-").FullName, log, flags);

    public static Task<TestNode> StartAsync(Store.StoreOptions engine) =>
        StartInAsync(Directory.CreateTempSubdirectory("keelson-node-").FullName, NullLogger.Instance, [], engine);

    private static async Task<TestNode> StartInAsync(
        string directory, ILogger log, string[] flags, Store.StoreOptions? engine = null)
    {
        OptionsReading reading = OptionsReader.Read(
            [
                "--data-dir", directory, "--listen-client-urls", "http://127.0.0.1:0",
                "--advertise-client-urls", "http://127.0.0.1:2379", .. flags,
            ],
            new Dictionary<string, string>(),
            static _ => "");
        Assert.That(reading, Is.InstanceOf<OptionsReading.Serve>());
        StoreServerOptions options = ((OptionsReading.Serve)reading).Options;
        StoreNode? node = await EtcdInterfaces.StartNodeAsync(options with { Engine = engine ?? options.Engine }, log);
        Assert.That(node, Is.Not.Null);
        return new TestNode(directory, node!);
    }

    /// <summary>Makes a unary call that must succeed.</summary>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        string method, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        RpcResult<TResponse> result = await Channel.CallAsync(method, request, parser, EtcdCallOptions.None);
        Assert.That(result.Status, Is.EqualTo(RpcStatus.OK), method);
        return result.Value!;
    }

    /// <summary>Makes a call with these bytes as its only message, and returns its status.</summary>
    public async Task<RpcStatus> SendBytesAsync(
        string method, ReadOnlyMemory<byte> message, TimeSpan? timeout = null)
    {
        await using ByteStream stream = Channel.OpenStream(
            method, new EtcdCallOptions { Timeout = timeout ?? TimeSpan.FromSeconds(30) });
        stream.Begin().Write(message.Span);
        await stream.SendAsync();
        await stream.CompleteSendingAsync();
        while (await stream.ReadAsync() is not null)
        {
        }

        return stream.Status ?? default;
    }

    public async ValueTask DisposeAsync()
    {
        Channel.Dispose();
        Http.Dispose();
        await Node.DisposeAsync();
        if (!KeepsDirectory)
        {
            Directory.Delete(_directory, recursive: true);
        }
    }
}
