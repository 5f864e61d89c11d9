using System.Runtime.InteropServices;
using Keelson.Etcd;

namespace Keelson.StoreServer.Serving;

/// <summary>A member's use of its quota and disk, and what follows from it.</summary>
/// <param name="UsedBytes">Live data and revision history.</param>
/// <param name="QuotaBytes">Zero for none.</param>
/// <param name="DiskAvailableBytes">Beyond this member's reserve; negative when that is in use.</param>
/// <param name="HasMajorityRoom">Whether a majority of the members has disk space beyond its reserve.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct SpaceUsage(
    long UsedBytes, long QuotaBytes, long DiskAvailableBytes, bool HasMajorityRoom)
{
    private const double NearFraction = 0.75;
    private const double ExhaustedFraction = 1.25;

    /// <summary>Changes may use this much of the disk's reserve. The rest is for deletions and checkpoints.</summary>
    private const long ReserveHeadroomBytes = 192 << 20;

    /// <summary>Short enough that a burst of writes does not look like a filling store a minute later.</summary>
    private static readonly TimeSpan RetentionWhenNear = TimeSpan.FromSeconds(30);

    /// <summary>Enough for running watches and for the pages of most lists.</summary>
    private static readonly TimeSpan RetentionWhenFull = TimeSpan.FromSeconds(5);

    public SpaceLevel Level =>
        Fraction >= ExhaustedFraction || (!HasMajorityRoom && DiskAvailableBytes < -ReserveHeadroomBytes)
            ? SpaceLevel.Exhausted
        : Fraction >= 1 || !HasMajorityRoom ? SpaceLevel.Full
        : SpaceLevel.Available;

    /// <summary>The most revision history to keep, which shrinks as the store fills; null for no limit.</summary>
    public TimeSpan? Retention =>
        Level != SpaceLevel.Available ? RetentionWhenFull
        : Fraction < NearFraction ? null
        : RetentionWhenFull + ((RetentionWhenNear - RetentionWhenFull) * ((1 - Fraction) / (1 - NearFraction)));

    private double Fraction => QuotaBytes == 0 ? 0 : (double)UsedBytes / QuotaBytes;
}
