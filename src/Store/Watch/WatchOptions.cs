namespace Keelson.Store.Watch;

internal sealed record WatchOptions
{
    /// <summary>A buffer of this size cannot double again.</summary>
    public const long RevisionBytesDefault = 1L << 30;

    /// <summary>
    /// The most bytes of one revision's events that are queued for a watch. One deletion may have millions.
    /// </summary>
    public long RevisionBytesMax { get; init; } = RevisionBytesDefault;

    /// <summary>
    /// A stream with more queued bytes receives no more events, only the last items of watches that end.
    /// </summary>
    public long StreamBytesMax { get; init; } = 4 << 20;

    /// <summary>
    /// While all streams together have more queued bytes, each is limited to <see cref="CrowdedBytesMax"/>.
    /// </summary>
    public long BacklogBytesMax { get; init; } = 128 << 20;

    /// <summary>Replaces <see cref="StreamBytesMax"/> and <see cref="ItemBytesMax"/> in that case.</summary>
    public int CrowdedBytesMax { get; init; } = 64 << 10;

    /// <summary>The most that all watches themselves take, by <see cref="WatchRange.WatcherBytes"/>.</summary>
    public long WatchersBytesMax { get; init; } = long.MaxValue;

    /// <summary>Bytes of history that lagging watches read in one turn.</summary>
    public long TurnBytesMax { get; init; } = 4 << 20;

    /// <summary>An item with more event bytes ends at the next revision.</summary>
    public int ItemBytesMax { get; init; } = 1 << 20;

    /// <summary>
    /// A larger item is split if the client asked for fragments. The default is etcd's --max-request-bytes plus 512
    /// KiB.
    /// </summary>
    public int FragmentBytesMax { get; init; } = (3 << 19) + (512 << 10);
}
