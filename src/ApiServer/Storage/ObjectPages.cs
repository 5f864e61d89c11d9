using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.Etcd;

namespace Keelson.ApiServer.Storage;

/// <summary>
/// Reads all keys below a prefix as of one revision, page by page, so that a large collection needs little memory.
/// </summary>
/// <remarks>
/// For each page, etcd visits all keys up to the end of the range to count them (3.5, mvcc/index.go: Revisions). The
/// pages within a large namespace therefore ask only for the rest of that namespace.
/// </remarks>
internal sealed class ObjectPages(ObjectStorage storage, string prefix)
{
    /// <summary>The target size of a page. The number of keys is estimated from the previous page.</summary>
    public const int PageBytes = 1 << 20;

    /// <summary>
    /// Pages are smaller when one flow runs many lists: their memory adds up, and other requests wait for them.
    /// </summary>
    private const int ContendedDivisor = 8;

    private const int FirstKeys = 32;
    private const int KeysMax = 1000;
    private const int GrowthMax = 8;

    /// <summary>Counting fewer keys costs less than one more request, which the end of a namespace may take.</summary>
    private const int CountedKeysMin = 1000;

    private readonly byte[] _end = KeyBounds.Prefix(Encoding.UTF8.GetBytes(prefix)).RangeEnd.ToArray();
    private byte[] _first = Encoding.UTF8.GetBytes(prefix);
    private byte[]? _next;
    private int _keys = FirstKeys;
    private long _read;

    /// <summary>The number of keys after the last page.</summary>
    private long _unread;

    /// <summary>Where the range of the next page ends, if that is before the end of the collection.</summary>
    private byte[]? _namespaceEnd;

    public required CancellationToken Cancellation { get; init; }

    /// <summary>All pages are read as of this revision. Zero means the newest, and the first page sets it.</summary>
    public Revision Revision { get; set; }

    /// <summary>Applies to the first page only, which may be slightly behind the store.</summary>
    public bool MayBeStale { get; init; }

    /// <summary>How many keys the caller needs at most.</summary>
    public long KeysNeeded { get; set; } = long.MaxValue;

    /// <summary>The turns of the flow that reads.</summary>
    public FlowTurns Turns { get; init; } = FlowTurns.Unlimited;

    /// <summary>False after the last page.</summary>
    public bool HasMore { get; private set; } = true;

    /// <summary>Keys from the beginning of the last page to the end of the collection.</summary>
    public long Remaining { get; private set; }

    /// <summary>Continues after a key.</summary>
    public void StartAfter(string key) => _first = [.. Encoding.UTF8.GetBytes(key), 0];

    /// <summary>Another reader of the same keys, from the first one and at the same revision.</summary>
    public ObjectPages Restart()
    {
        var again = (ObjectPages)MemberwiseClone();
        (again._next, again._namespaceEnd) = (null, null);
        (again._keys, again._read, again.HasMore) = (FirstKeys, 0, true);
        return again;
    }

    /// <summary>Reads the next page; its memory is valid until it is disposed of.</summary>
    public async ValueTask<ApiResult<RangeReply>> ReadNextAsync()
    {
        // A caller reads on beyond its need if it has left out objects that cannot be decoded.
        long needed = _read < KeysNeeded ? KeysNeeded - _read : KeysNeeded;
        var query = new RangeCommand(new KeyBounds(_next ?? _first, _namespaceEnd ?? _end))
        {
            Limit = Math.Min(Turns.IsContended ? (_keys / ContendedDivisor) + 1 : _keys, needed),
            // The estimate fails where large objects follow small ones.
            BytesMax = PageBytes,
            Revision = Revision,
            Serializable = MayBeStale && Revision.Value == 0,
        };
        ApiResult<RangeReply> read = await storage.ReadAsync(query, Cancellation);
        if (read.IsOK)
        {
            Advance(read.Value);
        }

        return read;
    }

    /// <summary>
    /// Calls the visitor for each remaining value, whose memory is valid during the call. Null on success.
    /// </summary>
    public async ValueTask<StatusError?> VisitAsync(Action<StoredValue> visit)
    {
        while (HasMore)
        {
            ApiResult<RangeReply> read = await ReadNextAsync();
            if (!read.IsOK)
            {
                return read.Error;
            }

            using RangeReply page = read.Value;
            foreach (StoredValue stored in page.Values)
            {
                visit(stored);
            }
        }

        return null;
    }

    private void Advance(RangeReply page)
    {
        if (Revision.Value == 0)
        {
            Revision = page.Header.Revision;
        }

        Remaining = _namespaceEnd is null ? page.Count : _unread;
        _unread = Remaining - page.Values.Count;
        _read += page.Values.Count;
        if (_namespaceEnd is not null && !page.More)
        {
            (_next, _namespaceEnd, HasMore) = (_namespaceEnd, null, _unread > 0);
            return;
        }

        HasMore = page.More;
        if (page.Values is [var first, ..] and [.., var last])
        {
            _next = [.. last.Key.Span, 0];
            _namespaceEnd ??= FindNamespaceEnd(first.Key, last.Key);
            EstimateKeys(page);
        }
    }

    /// <summary>Null unless the page lies within one of several namespaces, and many keys follow it.</summary>
    private byte[]? FindNamespaceEnd(ReadOnlyMemory<byte> first, ReadOnlyMemory<byte> last)
    {
        ReadOnlyMemory<byte> space = last[..(last.Span.LastIndexOf((byte)'/') + 1)];
        bool isWithinOne = space.Length > Encoding.UTF8.GetByteCount(prefix) && first.Span.StartsWith(space.Span);
        return storage.CountsKeyByKey && isWithinOne && _unread >= CountedKeysMin
            ? KeyBounds.Prefix(space).RangeEnd.ToArray()
            : null;
    }

    private void EstimateKeys(RangeReply page)
    {
        long bytes = 1;
        foreach (StoredValue value in page.Values)
        {
            bytes += value.Value.Length;
        }

        long fitting = PageBytes / (bytes / page.Values.Count + 1);
        _keys = (int)Math.Clamp(fitting, 1, Math.Min(KeysMax, (long)_keys * GrowthMax));
    }
}
