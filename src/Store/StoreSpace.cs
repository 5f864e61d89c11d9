using System.Runtime.InteropServices;

namespace Keelson.Store;

/// <summary>How full a store is, and which writes still fit.</summary>
/// <param name="UsedBytes">Live data and revision history.</param>
/// <param name="CapacityBytes">The quota, or what the disk can hold if that is less.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct StoreSpace(long UsedBytes, long CapacityBytes)
{
    /// <summary>A large store that is mostly full of the program's own data still has room for a cache.</summary>
    private const long ReserveBytesMax = 1L << 30;

    private const int ReserveDivisor = 5;

    /// <summary>etcd's pages may take twice the bytes of their values.</summary>
    private const int OverheadFactor = 2;

    public static StoreSpace Unlimited { get; } = new(0, long.MaxValue);

    /// <summary>What only the program's own writes may use.</summary>
    public long ReserveBytes => Math.Min(CapacityBytes / ReserveDivisor, ReserveBytesMax);

    /// <param name="unmeasuredBytes">The write, and those that <see cref="UsedBytes"/> may lack.</param>
    /// <returns>Why a write does not fit, and what to do; null if it fits.</returns>
    public string? FindShortage(SpaceUse use, long unmeasuredBytes)
    {
        long limit = CapacityBytes - ((int)use * ReserveBytes);
        long used = UsedBytes + (OverheadFactor * unmeasuredBytes);
        return used <= limit
            ? null
            : $"expected at most {limit} bytes of data and history, so that the program's own writes have room in the "
                + $"{CapacityBytes} that the quota or the disk allows; found about {used} with the newest writes. Keep "
                + "less history with HistoryRetention or a server's --auto-compaction-retention, or raise the quota";
    }
}
