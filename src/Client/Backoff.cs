using System.Text;
using Keelson.Base;

namespace Keelson.Client;

/// <summary>
/// Exponential backoff from 0.8 to 30 seconds, with jitter of up to as much again, so that clients do not all retry at
/// once. It is reset after two minutes without a backoff (client-go, tools/cache/reflector.go).
/// </summary>
/// <param name="time">Also seeds the jitter, so that a run in virtual time is repeatable.</param>
/// <param name="name">Gives different jitter to backoffs that start at the same time.</param>
internal sealed class Backoff(TimeProvider time, string name)
{
    private static readonly ExponentialBackoff Delays = new(TimeSpan.FromMilliseconds(800), TimeSpan.FromSeconds(30));
    private static readonly TimeSpan ResetAfter = TimeSpan.FromMinutes(2);

    private readonly Random _random = new(SeedOf(time, name));
    private TimeSpan _next = Delays.First;
    private long _last = time.GetTimestamp();

    /// <summary>The duration plus a random extra of up to <c>factor</c> times the duration.</summary>
    public TimeSpan Jitter(TimeSpan duration, double factor = 1) => duration * (1 + (_random.NextDouble() * factor));

    public TimeSpan Next()
    {
        if (time.GetElapsedTime(_last) > ResetAfter)
        {
            _next = Delays.First;
        }

        _last = time.GetTimestamp();
        TimeSpan delay = Jitter(_next);
        _next = Delays.After(_next);
        return delay;
    }

    private static int SeedOf(TimeProvider time, string name) =>
        unchecked((int)Hash64.Compute(Encoding.UTF8.GetBytes(name), (ulong)time.GetTimestamp()));
}
