using System.Buffers;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Store.Host.Snapshots;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Handlers;

/// <summary>
/// A client may cancel its wait for a physical compaction. The server's side of the call then ends too.
/// </summary>
internal sealed class CompactHandlerTests
{
    private const string Compact = "/etcdserverpb.KV/Compact";
    private const string Put = "/etcdserverpb.KV/Put";

    private const string Started =
        "grpc_server_started_total{grpc_method=\"Compact\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    [Test]
    public async Task Physical_DeadlinePasses_EndsOnTheServer()
    {
        await using TestNode node = await FilledAsync();
        using BackupStream holdsUp = node.Node.Engine.Snapshots.Begin([]);
        await using ByteStream call =
            await BeginAsync(node, new EtcdCallOptions { Timeout = TimeSpan.FromSeconds(1) });
        // The client's clock may end the call slightly before the server's does, which counts as cancelled.
        await UntilAnyAsync(node, Handled("DeadlineExceeded"), Handled("Canceled"));
    }

    [Test]
    public async Task Physical_ClientCancels_EndsOnTheServer()
    {
        await using TestNode node = await FilledAsync();
        using BackupStream holdsUp = node.Node.Engine.Snapshots.Begin([]);
        ByteStream call = await BeginAsync(node, new EtcdCallOptions());
        await UntilAnyAsync(node, Started);
        await call.DisposeAsync();
        await UntilAnyAsync(node, Handled("Canceled"));
    }

    private static string Handled(string code) =>
        $"grpc_server_handled_total{{grpc_code=\"{code}\",grpc_method=\"Compact\","
        + "grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";

    private static async Task<TestNode> FilledAsync()
    {
        TestNode node = await TestNode.StartAsync();
        for (int version = 0; version < 5; version++)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8("key") };
            await node.CallAsync(Put, put, PutResponse.Parser);
        }

        return node;
    }

    private static async Task<ByteStream> BeginAsync(TestNode node, EtcdCallOptions options)
    {
        ByteStream call = node.Channel.OpenStream(Compact, options);
        call.Begin().Write(new CompactionRequest { Revision = 3, Physical = true }.ToByteArray());
        await call.SendAsync();
        await call.CompleteSendingAsync();
        return call;
    }

    private static async Task UntilAnyAsync(TestNode node, params string[] samples)
    {
        using var timeout = new CancellationTokenSource(TimeLimit);
        while (true)
        {
            foreach (string sample in samples)
            {
                if (await ReadAsync(node, sample) > 0)
                {
                    return;
                }
            }

            await Task.Delay(10, timeout.Token);
        }
    }

    private static async Task<double> ReadAsync(TestNode node, string sample)
    {
        using var client = new HttpClient();
        var scrape = ScrapeText.Parse(await client.GetStringAsync(new Uri(node.Uri, "/metrics")));
        Assert.That(scrape.Samples, Does.ContainKey(sample));
        return scrape.Samples[sample];
    }
}
