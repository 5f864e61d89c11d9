using System.Net;
using System.Net.Sockets;
using Keelson.Client.Caches;
using Keelson.Network.Dns;
using Keelson.NodeAgent.Network.Dns;
using Keelson.Objects.DiscoveryV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Network.Dns;

/// <summary>A name server on the loopback interface, which knows only the resolvers of its test.</summary>
internal sealed class TestNames : IAsyncDisposable
{
    /// <summary>Limits that no busy machine reaches by being slow.</summary>
    public static readonly DnsLimits RelaxedLimits = new()
    {
        ResolverTimeout = TimeSpan.FromHours(1),
        IdleTimeout = TimeSpan.FromHours(1),
        ResolverFileAge = TimeSpan.Zero,
    };

    private readonly CancellationTokenSource _timeout = new(TimeSpan.FromSeconds(60));

    public TestNames(SharedInformers informers, DnsLimits limits, params FakeResolver[] resolvers)
    {
        Options = new DnsServerOptions
        {
            Listen = [new IPEndPoint(IPAddress.Loopback, 0)],
            ResolverFile = Path.GetTempFileName(),
            Services = informers.For<Service>(),
            Slices = informers.For<EndpointSlice>(),
            Logger = NullLogger.Instance,
            Limits = limits,
        };
        Name([.. resolvers.Select(static resolver => resolver.Endpoint)]);
        Server = DnsServer.Start(Options);
    }

    public DnsServerOptions Options { get; }

    public DnsServer Server { get; }

    public IPEndPoint Endpoint => Server.Endpoints[0];

    public static DnsMessage QueryOf(string name, ushort id = 7) =>
        new() { Id = id, Bits = HeaderBits.RecursionDesired, Question = new Question(name, RecordType.A) };

    /// <summary>The addresses of a response, or its code if it has none.</summary>
    public static string TextOf(DnsMessage? response) =>
        response is null ? "closed"
        : response.Answers.Count == 0 ? response.Code.ToString()
        : string.Join(' ', response.Answers.Select(static record =>
            record.Targets.FirstOrDefault() ?? new IPAddress(record.Head).ToString()));

    public void Name(params IPEndPoint[] resolvers) =>
        File.WriteAllLines(Options.ResolverFile, resolvers.Select(static resolver => $"nameserver {resolver}"));

    public async Task<string> QueryAsync(string name)
    {
        using var client = new UdpClient(AddressFamily.InterNetwork);
        await SendAsync(client, QueryOf(name));
        return TextOf(await ReceiveAsync(client));
    }

    public async Task SendAsync(UdpClient client, DnsMessage query) =>
        await client.SendAsync(StreamFrames.Of(query).AsMemory(sizeof(ushort)), Endpoint, _timeout.Token);

    public async Task<DnsMessage> ReceiveAsync(UdpClient client) =>
        DnsReader.Read((await client.ReceiveAsync(_timeout.Token)).Buffer)!;

    public async Task<NetworkStream> ConnectAsync()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(Endpoint, _timeout.Token);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <returns>Null if the server has closed the connection.</returns>
    public async Task<DnsMessage?> ReceiveAsync(NetworkStream stream)
    {
        try
        {
            return DnsReader.Read(await StreamFrames.ReadAsync(stream, DnsMessage.BytesMax, _timeout.Token));
        }
        catch (IOException)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync().AsTask().WaitAsync(_timeout.Token);
        File.Delete(Options.ResolverFile);
        _timeout.Dispose();
    }
}
