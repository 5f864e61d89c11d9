using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>Writes a response in the client's format, and once more as JSON for its audit event.</summary>
/// <remarks>
/// It ends a list in one buffer, so it does not pass on <see cref="Serializer.PlanBuffering"/>: a list that fits only
/// compressed would exceed the limit there.
/// </remarks>
internal sealed class AuditingSerializer : Serializer
{
    private readonly Serializer _client;
    private readonly AuditNotes _notes;
    private readonly ObjectJsonSerializer _json = new();
    private readonly PooledBuffer _copy = new();

    public AuditingSerializer(Serializer client, AuditNotes notes)
    {
        (_client, _notes) = (client, notes);
        IsMetadataOnly = client.IsMetadataOnly;
    }

    public override string ContentType => _client.ContentType;

    public override bool IsStreamed => _client.IsStreamed;

    public override long BufferedBytes => _client.BufferedBytes;

    public override ReadOnlySpan<byte> Terminator => _client.Terminator;

    public override void StopBuffering() => _client.StopBuffering();

    public override void WriteObject(PooledBuffer output, in StoredObject value)
    {
        _client.WriteObject(output, value);
        _json.WriteObject(_copy, value);
        Record();
    }

    public override void BeginList(PooledBuffer output, ServedKind kind)
    {
        _client.BeginList(output, kind);
        _copy.Clear();
        _json.BeginList(_copy, kind);
    }

    public override void WriteItem(PooledBuffer output, in StoredObject value)
    {
        _client.WriteItem(output, value);
        int length = _copy.Length;
        try
        {
            if (length <= AuditEvent.BodyBytesMax)
            {
                _json.WriteItem(_copy, value);
            }
        }
        catch (ObjectFormatException)
        {
            // The client asked only for the metadata, which can be decoded.
            _copy.Truncate(length);
        }
    }

    public override void EndList(PooledBuffer output, ListMetadata facts)
    {
        _client.EndList(output, facts);
        _json.EndList(_copy, facts);
        Record();
    }

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value) =>
        _client.WriteEvent(output, type, value);

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents) =>
        _client.WriteBookmark(output, kind, revision, endsInitialEvents);

    public override void WriteError(PooledBuffer output, StatusError error) => _client.WriteError(output, error);

    private void Record()
    {
        _notes.Response = _copy.Written.ToArray();
        _copy.Release();
    }
}
