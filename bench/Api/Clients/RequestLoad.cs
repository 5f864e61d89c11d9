using System.Diagnostics;
using Keelson.Bench.Load.Driving;

namespace Keelson.Bench.Api.Clients;

/// <summary>Sends many requests with limited concurrency, round-robin over the connections.</summary>
internal sealed class RequestLoad(IReadOnlyList<ApiConnection> connections)
{
    private static readonly double NanosecondsPerTick = 1e9 / Stopwatch.Frequency;

    private long _taken;

    /// <summary>How many requests are in flight at a time.</summary>
    public required int InFlight { get; init; }

    /// <summary>Requests per second; 0 sends each one as soon as an earlier one was answered.</summary>
    public double Rate { get; init; }

    /// <summary>Returns latencies. With a rate, they count from the time at which a request was due.</summary>
    /// <param name="first">The number of the first request.</param>
    /// <param name="send">Sends the request of a number.</param>
    public async Task<Histogram> RunAsync(long first, long count, Func<ApiConnection, long, Task> send)
    {
        _taken = 0;
        long began = Stopwatch.GetTimestamp();
        Histogram[] parts = await Task.WhenAll(
            Enumerable.Range(0, InFlight).Select(worker => Task.Run(() => WorkAsync(worker))));
        Histogram all = new();
        Array.ForEach(parts, all.Add);
        return all;

        async Task<Histogram> WorkAsync(int worker)
        {
            Histogram latencies = new();
            while (Interlocked.Increment(ref _taken) - 1 is var index && index < count)
            {
                long due = Rate > 0 ? await WaitAsync(began, index) : Stopwatch.GetTimestamp();
                await send(connections[worker % connections.Count], first + index);
                latencies.Record((long)((Stopwatch.GetTimestamp() - due) * NanosecondsPerTick));
            }

            return latencies;
        }
    }

    /// <summary>Waits until a request is due and returns that time.</summary>
    private async Task<long> WaitAsync(long began, long index)
    {
        long due = began + (long)(index / Rate * Stopwatch.Frequency);
        TimeSpan left = Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), due);
        if (left > TimeSpan.Zero)
        {
            await Task.Delay(left);
        }

        return due;
    }
}
