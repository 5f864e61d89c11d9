using Keelson.ApiServer.Resources;
using Keelson.Etcd;

namespace Keelson.ApiServer.Hub;

/// <summary>One change of an object, shared by all watches.</summary>
internal sealed class StoreEvent
{
    private readonly WatchEvent _change;

    public StoreEvent(WatchEvent change)
    {
        _change = change;
        KeyText = System.Text.Encoding.UTF8.GetString(change.Current.Key.Span);
    }

    public string KeyText { get; }

    /// <summary>As the store told it.</summary>
    public WatchEvent Change => _change;

    /// <summary>Of the change; deletions have a revision too.</summary>
    public Revision Revision => _change.Current.ModRevision;

    public bool IsDelete => _change.IsDelete;

    /// <summary>The object existed before the change.</summary>
    public bool HadObject => IsDelete || _change.Current.Version > 1;

    /// <summary>
    /// The deleted object is unknown because the store had compacted it; watches cannot report the deletion.
    /// </summary>
    public bool IsBlind => IsDelete && _change.Previous is null;

    /// <summary>Of the object after the change. Null until a selector needed it, and for a deletion.</summary>
    public ObjectHeader? Header { get; private set; }

    /// <inheritdoc cref="Header"/>
    public ObjectHeader? PreviousHeader { get; private set; }

    /// <summary>Memory that the event takes.</summary>
    public int Bytes =>
        _change.Current.Value.Length + (_change.Previous?.Value.Length ?? 0) + _change.Current.Key.Length;

    /// <summary>
    /// The object after the change; for a deletion its last state. The version is the event's revision.
    /// </summary>
    public StoredObject ObjectOf(ServedKind kind) =>
        new(kind, (IsDelete ? _change.Previous : _change.Current)?.Value ?? default, Revision);

    /// <summary>
    /// The object before the change, with the event's revision: what a watch reports as DELETED when the object stops
    /// matching its selector.
    /// </summary>
    public StoredObject PreviousOf(ServedKind kind) => new(kind, _change.Previous?.Value ?? default, Revision);

    /// <summary>Reads both headers. Safe for concurrent callers, which compute the same.</summary>
    public void ReadHeaders(ServedKind kind, HeaderReader reader)
    {
        if (_change.Previous is { } previous)
        {
            PreviousHeader ??= reader.Read(KeyText, new StoredObject(kind, previous.Value, previous.ModRevision));
        }

        if (!IsDelete)
        {
            Header ??= reader.Read(KeyText, ObjectOf(kind));
        }
    }
}
