using System.Text.Json;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Processes;
using Keelson.Rpc;

namespace Keelson.Cli.Tests.Memory;

/// <summary>The real program under a memory limit, restarted on the same directory.</summary>
internal sealed class LimitedStore(MemoryLimit limit, string directory) : IAsyncDisposable
{
    private KeelsonProcess? _process;
    private EtcdChannel? _channel;

    /// <summary>The highest anonymous memory so far, without the page cache.</summary>
    public long AnonymousBytesMax { get; private set; }

    public EtcdClient Client { get; private set; } = null!;

    /// <summary>The server's client URL.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>The program's output, for error messages.</summary>
    public string Text =>
        $"{limit.KillsCount} killed for want of memory, {AnonymousBytesMax >> 20} MiB before\n{_process!.Text}";

    public async Task StartAsync()
    {
        (string program, string[] arguments) = limit.Wrap(
            [
                .. KeelsonProcess.Program, "store", "--data-dir", directory,
                "--listen-client-urls", "http://127.0.0.1:0", "--advertise-client-urls", "http://127.0.0.1:2379",
            ]);
        _process = KeelsonProcess.StartWrapped(program, arguments);
        JsonElement ready = JsonElement.Parse(
            await _process.WaitForLineAsync("ready to serve client requests"));
        Address = new Uri(ready.GetProperty("addresses")[0].GetString()!);
        _channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [Address] });
        Client = new EtcdClient(_channel, new EtcdCallOptions { Timeout = TimeSpan.FromSeconds(60) });
        Measure();
    }

    /// <summary>Writes a group of keys and checks the revision, from which their values are computed.</summary>
    public async Task WriteAsync(WideKeys keys, long revision)
    {
        RpcResult<TxnReply> result = await TryWriteAsync(keys, revision);
        Assert.That(result.Status, Is.EqualTo(RpcStatus.OK), Text);
        Assert.That(result.Value!.Header.Revision.Value, Is.EqualTo(revision));
        Measure();
    }

    /// <summary>The same for a write that may fail.</summary>
    public ValueTask<RpcResult<TxnReply>> TryWriteAsync(WideKeys keys, long revision) => Client.TxnAsync(
        new TxnCommand
        {
            Success =
            [
                .. keys.Written(revision).Select(key => new TxnOperation.Put(
                    new PutCommand(keys.Key(key), WideKeys.Value(key, revision)))),
            ],
        },
        CancellationToken.None);

    public async Task<RangeReply> ReadAsync(RangeCommand query)
    {
        RpcResult<RangeReply> result = await Client.RangeAsync(query, CancellationToken.None);
        Assert.That(result.Status, Is.EqualTo(RpcStatus.OK), Text);
        return result.Value!;
    }

    public async Task<long> RevisionAsync() =>
        (await ReadAsync(new RangeCommand(KeyBounds.All) { Limit = 1, KeysOnly = true })).Header.Revision.Value;

    public async Task CompactAsync(long revision) => Assert.That(
        await Client.CompactAsync(new Revision(revision), CancellationToken.None), Is.EqualTo(RpcStatus.OK), Text);

    /// <summary>Sends SIGTERM and checks the exit code.</summary>
    public async Task StopAsync()
    {
        Measure();
        _process!.Terminate();
        Assert.That(await _process.WaitForExitAsync(), Is.Zero, Text);
        End();
    }

    public async Task KillAsync()
    {
        Measure();
        await _process!.KillAsync();
        End();
    }

    public ValueTask DisposeAsync()
    {
        End();
        return ValueTask.CompletedTask;
    }

    private void End()
    {
        _channel?.Dispose();
        _process?.Dispose();
        _process = null;
    }

    /// <summary>Records the program's present memory.</summary>
    public void Measure()
    {
        if (_process is null || !File.Exists($"/proc/{_process.Id}/status"))
        {
            return;
        }

        string line = File.ReadLines($"/proc/{_process!.Id}/status").First(
            each => each.StartsWith("RssAnon:", StringComparison.Ordinal));
        long kibibytes = long.Parse(
            line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
        AnonymousBytesMax = Math.Max(AnonymousBytesMax, kibibytes << 10);
    }
}
