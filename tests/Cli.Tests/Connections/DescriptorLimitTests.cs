using System.Text.Json;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Processes;
using Keelson.Rpc;
using Keelson.Wire;

namespace Keelson.Cli.Tests.Connections;

/// <summary>
/// Goal: more connections than allowed open files do no harm. Some clients wait, all others are served, the log and
/// checkpoints get the files that they need, and no acknowledged write is lost.
/// </summary>
[Category("Native")]
internal sealed class DescriptorLimitTests
{
    private const int FilesLimit = 600;
    private const int Puts = 100;

    /// <summary>Fits in the flow control window, so it is sent without waiting.</summary>
    private const int ValueBytes = 768 << 10;

    private static readonly TimeSpan TestTimeout = TimeSpan.FromMinutes(1);

    private readonly List<WireConnection> _connections = [];
    private readonly List<Channel<PutResponse>> _responses = [];
    private string _directory = null!;

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-cli-").FullName;

    [TearDown]
    public void TearDown()
    {
        _connections.ForEach(each => each.Dispose());
        _connections.Clear();
        _responses.Clear();
        Directory.Delete(_directory, recursive: true);
    }

    [TestCase(true)]
    [TestCase(false)]
    [RetryOnTakenPort]
    public async Task Store_MoreConnectionsThanDescriptors_LetsThemWait_AndLosesNothing(bool isLowest)
    {
        string metrics = FreeUrl();
        int filesLimit = isLowest ? await LowestLimitAsync(metrics) : FilesLimit;
        using KeelsonProcess process = Start(filesLimit, "--listen-metrics-urls", metrics);
        Uri uri = await ReadyAsync(process);
        await ConnectAsync(uri, filesLimit);
        string full = await process.WaitForLineAsync("connection limit reached");
        int max = JsonElement.Parse(full).GetProperty("max").GetInt32();
        await Task.WhenAll(_connections.Take(max).Select(each => each.Answered)).WaitAsync(TestTimeout);
        Assert.That(_connections.Skip(max).Count(each => each.Answered.IsCompleted), Is.Zero);

        using (var http = new HttpClient())
        {
            Assert.That(await http.GetStringAsync(new Uri(metrics + "/health")), Does.Contain("true"));
        }

        // Causes several checkpoints and history segments, each of which opens files.
        for (int put = 0; put < Puts; put++)
        {
            Assert.That(await PutAsync(put % max, put), Is.EqualTo(put + 2));
        }

        Assert.That(ServerSample.Of(process.Id).FilesCount, Is.LessThan(filesLimit), "the runtime needs some, too");

        // Waiting clients are accepted when others disconnect.
        _connections.Take(max).ToList().ForEach(each => each.Dispose());
        await Task.WhenAll(_connections.Skip(max).Take(max).Select(each => each.Answered)).WaitAsync(TestTimeout);
        await process.KillAsync();
        using KeelsonProcess again = Start(filesLimit);
        await CheckAsync(await ReadyAsync(again));
    }

    [Test]
    public async Task Store_WithHardlyAnyDescriptors_SaysHowManyItNeeds()
    {
        using KeelsonProcess process = Start(200);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1), process.Text);
        Assert.That(process.Text, Does.Contain("file descriptor limit").And.Contain("set it to"));
    }

    private static string FreeUrl() => $"http://127.0.0.1:{LoopbackPort.FindFree()}";

    private static async Task<Uri> ReadyAsync(KeelsonProcess process)
    {
        JsonElement ready = JsonElement.Parse(
            await process.WaitForLineAsync("ready to serve client requests"));
        return new Uri(ready.GetProperty("addresses")[0].GetString()!);
    }

    private static async Task CheckAsync(Uri uri)
    {
        using var channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [uri] });
        var client = new EtcdClient(channel, new EtcdCallOptions { Timeout = TestTimeout });
        for (int put = 0; put < Puts; put++)
        {
            RpcResult<RangeReply> result = await client.RangeAsync(
                new RangeCommand(KeyBounds.Single(Key(put).Memory)), CancellationToken.None);
            Assert.That(result.Status, Is.EqualTo(RpcStatus.OK));
            Assert.That(result.Value!.Values.Single().Value.Span.SequenceEqual(Value(put).Span), Is.True);
        }
    }

    private static ByteString Key(int put) => ByteString.CopyFromUtf8($"key-{put}");

    private static ByteString Value(int put) =>
        ByteString.CopyFrom([.. Enumerable.Repeat((byte)put, ValueBytes)]);

    /// <summary>The lowest limit with which the server starts according to its own message, plus a margin.</summary>
    private async Task<int> LowestLimitAsync(string metrics)
    {
        using KeelsonProcess process = Start(200, "--listen-metrics-urls", metrics);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1), process.Text);
        Match needed = Regex.Match(process.Text, "set it to ([0-9]+)");
        Assert.That(needed.Success, Is.True, process.Text);
        return int.Parse(needed.Groups[1].ValueSpan, CultureInfo.InvariantCulture) + 10;
    }

    private async Task ConnectAsync(Uri uri, int connections)
    {
        for (int count = 0; count < connections; count++)
        {
            var responses = Channel.CreateUnbounded<PutResponse>();
            _responses.Add(responses);
            _connections.Add(await WireConnection.OpenAsync(
                uri, (_, message) => responses.Writer.TryWrite(PutResponse.Parser.ParseFrom(message))));
        }
    }

    /// <summary>Returns the put's revision.</summary>
    private async Task<long> PutAsync(int connection, int put)
    {
        byte[] message = new PutRequest { Key = Key(put), Value = Value(put) }.ToByteArray();
        await _connections[connection].CallAsync("/etcdserverpb.KV/Put", message, isLast: true);
        PutResponse response = await _responses[connection].Reader.ReadAsync().AsTask().WaitAsync(TestTimeout);
        return response.Header.Revision;
    }

    private KeelsonProcess Start(int filesLimit, params string[] more) => KeelsonProcess.StartWrapped(
        "sh",
        [
            "-c", $"ulimit -n {filesLimit} && exec \"$0\" \"$@\"", .. KeelsonProcess.Program, "store",
            "--data-dir", _directory, "--listen-client-urls", "http://127.0.0.1:0",
            "--advertise-client-urls", "http://127.0.0.1:2379", .. more,
        ]);
}
