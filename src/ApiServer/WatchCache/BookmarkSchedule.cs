using System.Runtime.InteropServices;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// When a watch gets bookmarks, in the watch cache's milliseconds. A kubelet has dozens of watches, and a send costs
/// more than a bookmark. So after its first, a watch gets them in the same second as the others of its connection.
/// </summary>
/// <param name="Port">Of the client's connection; 0 for a client in this process.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct BookmarkSchedule(int Port, long EndsAt)
{
    /// <summary>apiserver, pkg/storage/cacher: bookmarkFrequency.</summary>
    private const int Interval = 60_000;

    /// <summary>A last bookmark shortly before the end lets the client resume from there.</summary>
    private const int BeforeEnd = 2000;

    private const int Second = 1000;

    /// <returns><see cref="long.MaxValue"/> if there is none.</returns>
    public long FirstAfter(long now) => UntilLast(now, now + Interval);

    /// <inheritdoc cref="FirstAfter"/>
    public long NextAfter(long now)
    {
        // Linux gives outgoing connections even ports (net/ipv4/inet_hashtables.c: __inet_hash_connect).
        long offset = (long)(Port / 2) * Second;
        return UntilLast(now, now + Interval - ((now + offset) % Interval));
    }

    private long UntilLast(long now, long due) =>
        now < EndsAt - BeforeEnd ? Math.Min(due, EndsAt - BeforeEnd) : long.MaxValue;
}
