using System.Diagnostics;
using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Api.Clients;

/// <summary>Counts the events that many watches receive. They are not parsed.</summary>
internal sealed class EventCounter(int eventsMax, bool isProtobuf = false)
{
    private const int BufferBytes = 16 << 10;

    private static readonly double NanosecondsPerTick = 1e9 / Stopwatch.Frequency;

    private readonly Lock _lock = new();
    private readonly long[] _sentAt = new long[eventsMax];
    private long _sent;
    private long _seen;

    /// <summary>Events of all watches.</summary>
    public long Seen => Interlocked.Read(ref _seen);

    /// <summary>Time from a change to its events.</summary>
    public Histogram Latencies { get; private set; } = new();

    /// <summary>Records that a change is being sent.</summary>
    public void Send() => Volatile.Write(ref _sentAt[Interlocked.Increment(ref _sent) - 1], Stopwatch.GetTimestamp());

    /// <summary>Called after warming up.</summary>
    public void ForgetLatencies()
    {
        lock (_lock)
        {
            Latencies = new Histogram();
        }
    }

    /// <summary>Reads the events of one watch until it ends.</summary>
    public async Task FollowAsync(Stream events, CancellationToken cancellation)
    {
        byte[] buffer = new byte[BufferBytes];
        long position = 0;
        var frames = new FrameCounter();
        while (await events.ReadAsync(buffer, cancellation) is var read and > 0)
        {
            int ended = isProtobuf ? frames.Count(buffer.AsSpan(0, read)) : buffer.AsSpan(0, read).Count((byte)'\n');
            if (ended > 0)
            {
                position += ended;
                Record(_sentAt[position - 1]);
                Interlocked.Add(ref _seen, ended);
            }
        }
    }

    private void Record(long sentAt)
    {
        long took = (long)((Stopwatch.GetTimestamp() - sentAt) * NanosecondsPerTick);
        lock (_lock)
        {
            Latencies.Record(took);
        }
    }
}
