using System.Net;
using System.Net.Sockets;
using BenchmarkDotNet.Attributes;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network.Dns;
using Keelson.NodeAgent.Network.Dns;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Bench.Micro.Benchmarks;

/// <summary>
/// A query over UDP to a node's name server that knows 10,000 services, until its response: the work of client, kernel
/// and server together.
/// </summary>
public class NameBenchmarks
{
    private static readonly byte[] ServiceQuery = QueryOf(ServiceSample.NameOf(7));
    private static readonly byte[] MissingQuery = QueryOf("example.org.shop-7.svc.cluster.local");
    private static readonly byte[] OutsideQuery = QueryOf("web-7.shop-7.svc.example.org");

    private readonly byte[] _response = new byte[Responses.DatagramBytesMax];
    private readonly Stack<IAsyncDisposable> _running = [];
    private string _resolverFile = "";
    private Socket _client = null!;

    [GlobalSetup]
    public async Task StartAsync()
    {
        var cluster = new ApiClient(new ServiceSample());
        var informers = new SharedInformers(cluster, TimeProvider.System, NullLogger.Instance);
        _running.Push(informers);
        _resolverFile = Path.GetTempFileName();
        var options = new DnsServerOptions
        {
            Listen = [new IPEndPoint(IPAddress.Loopback, 0)],
            ResolverFile = _resolverFile,
            Services = informers.For<Service>(),
            Slices = informers.For<EndpointSlice>(),
            Logger = NullLogger.Instance,
        };

        // The machine's resolver is a second server, which has the same names below another domain.
        IPEndPoint resolver = Start(options with { ClusterDomain = "example.org" });
        await File.WriteAllTextAsync(_resolverFile, $"nameserver {resolver}");
        Connect(Start(options));
        informers.Start();
        await informers.WaitForSyncAsync(CancellationToken.None);
    }

    [GlobalCleanup]
    public async Task StopAsync()
    {
        _client.Dispose();
        while (_running.TryPop(out IAsyncDisposable? part))
        {
            await part.DisposeAsync();
        }

        File.Delete(_resolverFile);
    }

    [Benchmark]
    public int OfService() => Query(ServiceQuery, ResponseCode.NoError);

    /// <summary>
    /// A name outside the cluster with a search domain appended, which a pod tries before the name itself.
    /// </summary>
    [Benchmark]
    public int Missing() => Query(MissingQuery, ResponseCode.NXDomain);

    [Benchmark]
    public int FromCache() => Query(OutsideQuery, ResponseCode.NoError);

    private static byte[] QueryOf(string name) =>
        StreamFrames.Of(new DnsMessage { Question = new Question(name, RecordType.A) })[sizeof(ushort)..];

    private IPEndPoint Start(DnsServerOptions options)
    {
        var server = DnsServer.Start(options);
        _running.Push(server);
        return server.Endpoints[0];
    }

    /// <summary>
    /// Blocking calls only: after one asynchronous call, the runtime would serve the socket from its own threads.
    /// </summary>
    private void Connect(IPEndPoint server)
    {
        _client = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        _client.Connect(server);
    }

    private int Query(byte[] query, ResponseCode expected)
    {
        _client.Send(query);
        int length = _client.Receive(_response);
        var code = (ResponseCode)(_response[3] & 0xf);
        return code == expected ? length : throw new InvalidOperationException($"expected {expected}, found {code}");
    }
}
