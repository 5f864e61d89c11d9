using System.Buffers.Binary;
using Microsoft.Extensions.Caching.Distributed;

namespace Keelson.Extensions;

/// <summary>When an entry of the cache expires; in milliseconds since 1970.</summary>
/// <param name="Deadline">
/// The entry is gone from here on, unless it is read before; <see cref="Never"/> for none.
/// </param>
/// <param name="Absolute">No reading moves the deadline beyond this.</param>
/// <param name="Sliding">How long an entry lives after it was read; 0 if reading does not matter.</param>
internal readonly record struct CacheExpiry(long Deadline, long Absolute, long Sliding)
{
    public const long Never = long.MaxValue;

    /// <summary>The length of an expiry in bytes, in front of the value.</summary>
    public const int Length = 3 * sizeof(long);

    /// <summary>
    /// Moving the deadline on every read would cost a write each time. It is set later by this fraction of the sliding
    /// time, so that it needs to move only after that fraction has passed.
    /// </summary>
    private const int SlackDivisor = 10;

    // The greatest DateTimeOffset and TimeSpan.
    private const long TimeMax = 253_402_300_799_999;
    private const long SpanMax = (long.MaxValue / TimeSpan.TicksPerMillisecond) + 1;

    /// <summary>
    /// The same rules as in Microsoft's memory cache: the earlier one of two absolute times counts, and a time in the
    /// past is an entry that has expired already.
    /// </summary>
    public static CacheExpiry From(DistributedCacheEntryOptions options, DateTimeOffset now)
    {
        DateTimeOffset? relative = now + options.AbsoluteExpirationRelativeToNow;
        DateTimeOffset? absolute = options.AbsoluteExpiration < relative || relative is null
            ? options.AbsoluteExpiration
            : relative;
        var expiry = new CacheExpiry(
            Never,
            absolute?.ToUnixTimeMilliseconds() ?? Never,
            (long)Math.Ceiling(options.SlidingExpiration?.TotalMilliseconds ?? 0));
        return expiry with { Deadline = expiry.NextDeadline(now.ToUnixTimeMilliseconds()) };
    }

    public static CacheExpiry Read(ReadOnlySpan<byte> entry) => new(
        BinaryPrimitives.ReadInt64LittleEndian(entry),
        BinaryPrimitives.ReadInt64LittleEndian(entry[sizeof(long)..]),
        BinaryPrimitives.ReadInt64LittleEndian(entry[(2 * sizeof(long))..]));

    /// <summary>Whether the bytes begin with an expiry that this cache could have written.</summary>
    public static bool IsEntry(ReadOnlySpan<byte> bytes) =>
        bytes.Length >= Length && Read(bytes) is { Absolute: Never or <= TimeMax, Sliding: >= 0 and <= SpanMax } expiry
        && (expiry.Sliding == 0 ? expiry.Deadline == expiry.Absolute : expiry.Deadline <= expiry.Absolute);

    public void Write(Span<byte> entry)
    {
        BinaryPrimitives.WriteInt64LittleEndian(entry, Deadline);
        BinaryPrimitives.WriteInt64LittleEndian(entry[sizeof(long)..], Absolute);
        BinaryPrimitives.WriteInt64LittleEndian(entry[(2 * sizeof(long))..], Sliding);
    }

    public bool IsExpired(long now) => now >= Deadline;

    /// <summary>The expiry after a read; null if the one that is stored is late enough.</summary>
    public CacheExpiry? Touch(long now) =>
        Deadline < Math.Min(Absolute, now + Sliding) ? this with { Deadline = NextDeadline(now) } : null;

    private long NextDeadline(long now) =>
        Sliding == 0 ? Absolute : Math.Min(Absolute, now + Sliding + (Sliding / SlackDivisor));
}
