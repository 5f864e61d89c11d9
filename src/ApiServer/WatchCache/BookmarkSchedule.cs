using System.Runtime.InteropServices;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// When a watch gets bookmarks, in the watch cache's milliseconds. A kubelet has dozens of watches, and a send costs
/// more than a bookmark. So a watch gets them in the same second as the others of its connection.
/// </summary>
/// <param name="Port">The port of the client's connection; 0 for a client in this process.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BookmarkSchedule(int Port, long EndsAt)
{
    /// <summary>apiserver, pkg/storage/cacher: bookmarkFrequency.</summary>
    private const int Interval = 60_000;

    /// <summary>A last bookmark shortly before the end lets the client resume from there.</summary>
    private const int BeforeEnd = 2000;

    /// <summary>A short watch expects no bookmark.</summary>
    private const int FirstMin = 10_000;

    private const int Second = 1000;

    /// <returns><see cref="long.MaxValue"/> if there is none.</returns>
    public long FirstAfter(long now) =>
        UntilLast(now, Port > 0 && JointAfter(now) >= now + FirstMin ? JointAfter(now) : now + Interval);

    /// <inheritdoc cref="FirstAfter"/>
    public long NextAfter(long now) => UntilLast(now, JointAfter(now));

    private long JointAfter(long now)
    {
        // Linux gives outgoing connections even ports (net/ipv4/inet_hashtables.c: __inet_hash_connect).
        long offset = (long)(Port / 2) * Second;
        return now + Interval - ((now + offset) % Interval);
    }

    private long UntilLast(long now, long due) =>
        now < EndsAt - BeforeEnd ? Math.Min(due, EndsAt - BeforeEnd) : long.MaxValue;
}
