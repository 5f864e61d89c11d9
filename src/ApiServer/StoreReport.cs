namespace Keelson.ApiServer;

/// <summary>The state of the store, as the path /keelson/store shows it.</summary>
/// <param name="Members">For an external store, its endpoints.</param>
public sealed record StoreReport(IReadOnlyList<StoreMemberReport> Members)
{
    public bool IsExternal { get; init; }

    /// <summary>A member's name; empty if there is no leader, and null if no member that would know responds.</summary>
    public string? Leader { get; init; }

    /// <summary>In etcd's words.</summary>
    public IReadOnlyList<string> Alarms { get; init; } = [];

    public long UsedBytes { get; init; }

    /// <summary>Zero if the store does not say, as etcd before 3.6.</summary>
    public long QuotaBytes { get; init; }
}
