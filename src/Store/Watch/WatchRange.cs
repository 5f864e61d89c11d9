using Keelson.Base.Codec;
using Keelson.Store.Requests;

namespace Keelson.Store.Watch;

/// <summary>
/// The properties that all watches of a group share: the range of keys, the filters, and whether events have previous
/// values.
/// </summary>
internal readonly record struct WatchRange(Bytes Key, Bytes End, WatchFilters Filters, bool PreviousKeyValue)
{
    private const int WatcherOverheadBytes = 200;

    /// <summary>About the memory of one watch. A server keeps its keys twice, to authorize it again.</summary>
    public long WatcherBytes => WatcherOverheadBytes + (2L * (Key.Length + End.Length));

    public bool IsSingleKey => End.IsEmpty;

    public bool ToEnd => End.Length == 1 && End.Span[0] == 0;

    /// <summary>etcd refuses to watch an empty range.</summary>
    public bool IsEmpty => new KeyInterval(Key.Span, End.Span).IsEmpty;

    /// <summary>Reads a request as etcd does: an empty key means the smallest one.</summary>
    public static WatchRange Of(WatchRequest request)
    {
        Bytes key = request.Key.IsEmpty ? new byte[] { 0 } : request.Key;
        return new WatchRange(key, request.RangeEnd, request.Filters, request.PreviousKeyValue);
    }

    public bool Wants(bool isDelete) => (Filters & (isDelete ? WatchFilters.NoDelete : WatchFilters.NoPut)) == 0;

    /// <summary>Orders ranges by first key, then by everything else.</summary>
    public int CompareTo(WatchRange other)
    {
        int order = Key.Span.SequenceCompareTo(other.Key.Span);
        if (order == 0)
        {
            order = End.Span.SequenceCompareTo(other.End.Span);
        }

        if (order == 0)
        {
            order = Filters.CompareTo(other.Filters);
        }

        return order != 0 ? order : PreviousKeyValue.CompareTo(other.PreviousKeyValue);
    }

    /// <summary>A hash that is the same in every process. It decides only the shape of the index.</summary>
    public ulong Priority() => Hash64.Compute(
        End.Span, Hash64.Compute(Key.Span, (ulong)Filters + (PreviousKeyValue ? 4UL : 0UL)));
}
