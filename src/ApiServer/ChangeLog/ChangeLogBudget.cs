using Keelson.Etcd;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>How many bytes the change log may take. It gives way to objects well before the store is full.</summary>
/// <param name="space">Null for a store in another process.</param>
internal sealed class ChangeLogBudget(ObjectHistoryOptions options, IStoreSpace? space)
{
    private const long BytesDefault = 256 << 20;

    /// <summary>Less than a hundredth of etcd's default quota, since others may have planned with the rest.</summary>
    private const long ExternalBytesDefault = 16 << 20;

    /// <summary>etcd's default, for a store that does not report its quota.</summary>
    private const long AssumedQuotaBytes = 2L << 30;

    private const int QuotaDivisor = 8;

    /// <summary>Between these fractions of the quota the budget shrinks to nothing.</summary>
    private const double ShrinksFrom = 0.75;

    private const double EndsAt = 0.9;

    /// <summary>With less free disk space than this, it shrinks in proportion.</summary>
    private const double DiskBytesMin = 512 << 20;

    private StoreReport? _reported;

    public bool IsExternal => space is null;

    public ObjectHistoryOptions Options => options;

    public TimeSpan Retention => options.Retention;

    /// <summary>While the store has room.</summary>
    public long BytesMax => LimitOf(Room);

    /// <summary>No change is recorded beyond this.</summary>
    public long Bytes
    {
        get
        {
            StoreRoom room = Room;
            return (long)(LimitOf(room) * Math.Min(QuotaShareOf(room), DiskShareOf(room)));
        }
    }

    private StoreRoom Room => space?.Room ?? new StoreRoom(
        _reported?.UsedBytes ?? 0, _reported is { QuotaBytes: > 0 } ? _reported.QuotaBytes : AssumedQuotaBytes,
        long.MaxValue);

    public static string InMebibytes(long bytes) =>
        string.Create(CultureInfo.InvariantCulture, $"{(double)bytes / (1 << 20):0.#} MiB");

    /// <summary>
    /// How much of what is recorded may stay. Where the store would be full even without the change log, as when other
    /// files have filled its disk, deleting it cannot help.
    /// </summary>
    public long BytesKept(long recordedBytes)
    {
        StoreRoom room = Room;
        double ofQuota = room.UsedBytes - recordedBytes < room.QuotaBytes ? QuotaShareOf(room) : 1;
        double ofDisk = room.DiskAvailableBytes > -recordedBytes ? DiskShareOf(room) : 1;
        return (long)(LimitOf(room) * Math.Min(ofQuota, ofDisk));
    }

    /// <summary>Takes what an external store says of itself.</summary>
    public void Observe(StoreReport report)
    {
        if (report.Leader is not null)
        {
            _reported = report;
        }
    }

    private static double QuotaShareOf(StoreRoom room)
    {
        double used = room.QuotaBytes > 0 ? (double)room.UsedBytes / room.QuotaBytes : 0;
        return Math.Clamp((EndsAt - used) / (EndsAt - ShrinksFrom), 0, 1);
    }

    private static double DiskShareOf(StoreRoom room) => Math.Clamp(room.DiskAvailableBytes / DiskBytesMin, 0, 1);

    private long LimitOf(StoreRoom room) => Math.Min(
        options.BytesMax ?? (IsExternal ? ExternalBytesDefault : BytesDefault),
        room.QuotaBytes > 0 ? room.QuotaBytes / QuotaDivisor : long.MaxValue);
}
