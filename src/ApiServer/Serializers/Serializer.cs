using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// A response format: JSON, protobuf or a table. Writes objects, lists and watch events. Each request has its own
/// instance, because the first event of a stream can differ from the others.
/// </summary>
internal abstract class Serializer
{
    public abstract string ContentType { get; }

    /// <summary>The media type of a watch response.</summary>
    public virtual string StreamContentType => ContentType;

    /// <summary>
    /// Serializers with the same value write the same bytes for an event, and share them. Null if the bytes depend on
    /// the request, or are only a copy of the stored value.
    /// </summary>
    public virtual string? SharedFormat => null;

    /// <summary>The part of an object that it shows, if that is the same for all requests; otherwise null.</summary>
    public virtual Func<StoredObject, StoredObject>? SharedView => null;

    /// <summary>Parts of a list can be sent before the list is complete.</summary>
    public virtual bool IsStreamed => true;

    /// <summary>Nothing of an object but its metadata is shown.</summary>
    public bool IsMetadataOnly { get; set; }

    /// <summary>How many bytes of a list are buffered here until its end.</summary>
    public virtual long BufferedBytes => 0;

    /// <summary>What follows an object or a list that is a whole response. Go's JSON encoder ends the line.</summary>
    public virtual ReadOnlySpan<byte> Terminator => ContentType == MediaRange.Json ? "\n"u8 : [];

    /// <summary>Lets a format that buffers its list estimate how long that will be, and save memory in time.</summary>
    /// <param name="progress">The share of the list that was written, above 0 and up to 1.</param>
    /// <param name="bytesMax">The limit of <see cref="BufferedBytes"/>.</param>
    public virtual void PlanBuffering(double progress, long bytesMax)
    {
    }

    /// <summary>
    /// Drops the buffered items; the caller writes the list again, and it is streamed then. Unless
    /// <see cref="IsStreamed"/> is true at once, the caller must first finish this list, which is only measured.
    /// </summary>
    public virtual void StopBuffering()
    {
    }

    public abstract void WriteObject(PooledBuffer output, in StoredObject value);

    /// <summary>Begins a list; its metadata follows at the end.</summary>
    public abstract void BeginList(PooledBuffer output, ServedKind kind);

    /// <summary>
    /// Writes an item, after the last byte of the previous one. If the object cannot be decoded, the caller may remove
    /// the partial output and go on.
    /// </summary>
    public abstract void WriteItem(PooledBuffer output, in StoredObject value);

    public abstract void EndList(PooledBuffer output, ListMetadata facts);

    /// <summary>
    /// Like <see cref="EndList"/>, but may hand over what it has buffered instead of copying it. The pieces follow the
    /// output, and the caller releases them. A format with pieces has no <see cref="Terminator"/>.
    /// </summary>
    public virtual IReadOnlyList<ListPiece> EndListInPieces(PooledBuffer output, ListMetadata facts)
    {
        EndList(output, facts);
        return [];
    }

    /// <param name="type">"ADDED", "MODIFIED" or "DELETED".</param>
    /// <param name="value">The object, with the event's revision.</param>
    public abstract void WriteEvent(PooledBuffer output, string type, in StoredObject value);

    /// <summary>Writes a bookmark, which reports the progress of a quiet watch.</summary>
    /// <param name="revision">All events up to this revision were sent.</param>
    /// <param name="endsInitialEvents">All initial events were sent.</param>
    public abstract void WriteBookmark(PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents);

    /// <summary>Writes an error, the last event of a watch.</summary>
    public abstract void WriteError(PooledBuffer output, StatusError error);
}
