using System.Text;
using Keelson.Base;

namespace Keelson.Client;

/// <summary>
/// Pauses that grow while trouble lasts: from 0.8 to 30 seconds, and up to twice that by chance, so that clients do not
/// all come back at once. Two minutes without a pause mean that the server is well again (client-go,
/// tools/cache/reflector.go).
/// </summary>
/// <param name="time">Also gives the seed of the chance, so that a run in virtual time can be repeated.</param>
/// <param name="name">Tells those apart that begin at the same time.</param>
internal sealed class Backoff(TimeProvider time, string name)
{
    private static readonly GrowingPause Pause = new(TimeSpan.FromMilliseconds(800), TimeSpan.FromSeconds(30));
    private static readonly TimeSpan WellAfter = TimeSpan.FromMinutes(2);

    private readonly Random _random = new(SeedOf(time, name));
    private TimeSpan _next = Pause.First;
    private long _last = time.GetTimestamp();

    /// <summary>A duration between the given one and that much more by chance.</summary>
    public TimeSpan Jitter(TimeSpan duration, double factor = 1) => duration * (1 + (_random.NextDouble() * factor));

    public TimeSpan Next()
    {
        if (time.GetElapsedTime(_last) > WellAfter)
        {
            _next = Pause.First;
        }

        _last = time.GetTimestamp();
        TimeSpan pause = Jitter(_next);
        _next = Pause.After(_next);
        return pause;
    }

    private static int SeedOf(TimeProvider time, string name) =>
        unchecked((int)Hash64.Compute(Encoding.UTF8.GetBytes(name), (ulong)time.GetTimestamp()));
}
