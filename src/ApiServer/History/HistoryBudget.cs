using Keelson.Etcd;

namespace Keelson.ApiServer.History;

/// <summary>How many bytes history may take. It gives way to objects well before the store is full.</summary>
/// <param name="space">Null for a store in another process.</param>
internal sealed class HistoryBudget(ObjectHistoryOptions options, IStoreSpace? space)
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

    public TimeSpan Retention => options.Retention;

    /// <summary>While the store has room.</summary>
    public long BytesMax => LimitOf(Room);

    public long Bytes
    {
        get
        {
            StoreRoom room = Room;
            double used = room.QuotaBytes > 0 ? (double)room.UsedBytes / room.QuotaBytes : 0;
            double share = Math.Min((EndsAt - used) / (EndsAt - ShrinksFrom), room.DiskAvailableBytes / DiskBytesMin);
            return (long)(LimitOf(room) * Math.Clamp(share, 0, 1));
        }
    }

    private StoreRoom Room => space?.Room ?? new StoreRoom(
        _reported?.UsedBytes ?? 0, _reported is { QuotaBytes: > 0 } ? _reported.QuotaBytes : AssumedQuotaBytes,
        long.MaxValue);

    /// <summary>Takes what an external store says of itself.</summary>
    public void Observe(StoreReport report) => _reported = report.Leader is null ? _reported : report;

    private long LimitOf(StoreRoom room) => Math.Min(
        options.BytesMax ?? (IsExternal ? ExternalBytesDefault : BytesDefault),
        room.QuotaBytes > 0 ? room.QuotaBytes / QuotaDivisor : long.MaxValue);
}
