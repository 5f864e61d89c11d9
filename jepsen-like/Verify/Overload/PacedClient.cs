using System.Buffers.Text;
using System.Diagnostics;
using Keelson.Base.Identity;
using Keelson.Bench.Load.Driving;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.Chaos.Overload;

/// <summary>
/// A client with light load: it writes a number, reads it back, and pauses. It shows how well the members serve other
/// clients during a flood.
/// </summary>
internal sealed class PacedClient(EtcdChannel member, int number)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly EtcdClient _client = new(member, EtcdCallOptions.None with { Timeout = Timeout });
    private readonly byte[] _key = [.. "paced/"u8, (byte)('0' + number)];
    private long _written;

    /// <summary>The terms in which it was served; each new one is a leader change.</summary>
    public HashSet<Term> Terms { get; } = [];

    /// <summary>Failed calls, and reads that did not return what was written.</summary>
    public List<string> Faults { get; } = [];

    /// <summary>How long each call took.</summary>
    public Histogram Latencies { get; } = new();

    public async Task RunAsync(CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested)
        {
            await WriteAndReadAsync();
            await Task.Delay(Interval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>How long both took together.</summary>
    public async Task<TimeSpan> WriteAndReadAsync()
    {
        long began = Stopwatch.GetTimestamp();
        var value = new byte[20];
        Utf8Formatter.TryFormat(++_written, value, out int length);
        await CallAsync(_client.PutAsync(new PutCommand(_key, value.AsMemory(0, length)), CancellationToken.None),
            static reply => reply.Header.Term);
        RangeReply? read = await CallAsync(
            _client.RangeAsync(new RangeCommand(KeyBounds.Single(_key)), CancellationToken.None),
            static reply => reply.Header.Term);
        if (read is not null && !read.Values.Single().Value.Span.SequenceEqual(value.AsSpan(0, length)))
        {
            Faults.Add($"after a write of {_written} a read brought something else");
        }

        return Stopwatch.GetElapsedTime(began);
    }

    private async Task<T?> CallAsync<T>(ValueTask<RpcResult<T>> call, Func<T, Term> termOf)
        where T : class
    {
        long began = Stopwatch.GetTimestamp();
        RpcResult<T> result = await call;
        Latencies.Record((long)Stopwatch.GetElapsedTime(began).TotalNanoseconds);
        if (result.Value is { } reply)
        {
            Terms.Add(termOf(reply));
            return reply;
        }

        Faults.Add($"a call of a paced client failed: {result.Status}");
        return null;
    }
}
