using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Processes;
using Keelson.Rpc;

namespace Keelson.Cli.Tests.Memory;

/// <summary>Goal: clients that upload more than the store has memory are served or refused, and it lives on.</summary>
[Category("Native")]
internal sealed class LargeUploadsTests
{
    private const long LimitBytes = 512L << 20;
    private const int Connections = 800;

    private static readonly PutCommand Put = new("key"u8.ToArray(), new byte[1_000_000]);

    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task Store_HundredsOfLargePutsAtOnce_TakesOrRefusesEach()
    {
        using var limit = MemoryLimit.Create(LimitBytes);
        await using var store = new LimitedStore(limit, _directory);
        await store.StartAsync();

        RpcStatus[] results = await Task.WhenAll(Enumerable.Range(0, Connections).Select(_ => PutAsync(store.Address)));

        Assert.That(results, Is.All.AnyOf(RpcStatus.OK, EtcdErrors.TooManyRequests), store.Text);
        Assert.That(results, Does.Contain(RpcStatus.OK));
        Assert.That(await PutAsync(store.Address), Is.EqualTo(RpcStatus.OK), store.Text);
        await store.StopAsync();
    }

    private static async Task<RpcStatus> PutAsync(Uri address)
    {
        using var channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [address] });
        var client = new EtcdClient(channel, new EtcdCallOptions { Timeout = TimeSpan.FromSeconds(60) });
        return (await client.PutAsync(Put, CancellationToken.None)).Status;
    }
}
