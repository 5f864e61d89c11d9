namespace Keelson.Store.History;

/// <summary>The part of a root record that describes the history. Nobody changes its arrays.</summary>
/// <remarks>
/// Invariants: segments are in revision order. <see cref="Position"/> is in the last segment, which is open, unless
/// there is no segment. All ids are below <see cref="NextSegment"/>.
/// </remarks>
internal sealed record HistoryState
{
    public static readonly HistoryState Empty = new()
    {
        Segments = [],
        OpenIndex = [],
        Position = HistoryPosition.Start,
        NextSegment = 1,
    };

    public required SegmentState[] Segments { get; init; }

    /// <summary>
    /// The sparse index of the open segment, in the form of a footer. The other segments have theirs on disk.
    /// </summary>
    public required byte[] OpenIndex { get; init; }

    internal SparseIndexView OpenIndexView => new(OpenIndex, Segments is [.., { IsCompressed: true }]);

    /// <summary>The batch boundary at which this state was taken.</summary>
    public required HistoryPosition Position { get; init; }

    /// <summary>No root has ever named a file with this id or a larger one.</summary>
    public required ulong NextSegment { get; init; }

    /// <summary>
    /// This state without its open segment, for a store that is built beside the one that still appends to that
    /// segment. Its first frame begins a segment with the given number. Never persisted.
    /// </summary>
    public HistoryState WithoutOpen(ulong nextSegment) => this with
    {
        Segments = Segments.Length == 0 ? Segments : Segments[..^1],
        OpenIndex = [],
        Position = HistoryPosition.Start,
        NextSegment = nextSegment,
    };
}
