using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Serializers;

/// <summary>Objects in JSON, copied from their stored form.</summary>
internal sealed class ObjectJsonSerializer : Serializer
{
    private bool _isCustom;

    public override string ContentType => MediaRange.Json;

    public override void WriteObject(PooledBuffer output, in StoredObject value) =>
        value.Kind.Codec.Serve(new JsonWriter(output), value.Value.Span, value.Revision);

    public override void BeginList(PooledBuffer output, ServedKind kind)
    {
        _isCustom = kind.Description.Custom is not null;
        BeginList(output, new TypeMeta(kind.Description.ApiVersion, kind.Description.ListName));
    }

    public override void WriteItem(PooledBuffer output, in StoredObject value)
    {
        var json = new JsonWriter(output);
        json.Separate();
        value.Kind.Codec.Serve(json, value.Value.Span, value.Revision, isItem: true);
    }

    public override void EndList(PooledBuffer output, ListMetadata facts)
    {
        var json = new JsonWriter(output);
        if (!_isCustom || facts.Continue.Length > 0)
        {
            EndList(json, facts);
            return;
        }

        // Upstream's lists of custom objects have the token even if it is empty, and scripts read it.
        json.Raw("],\"metadata\":{\"continue\":\"\",\"resourceVersion\":\""u8);
        json.Number(facts.Revision.Value);
        json.Raw("\"}}"u8);
    }

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value)
    {
        JsonWriter json = JsonEvents.Begin(output, type);
        value.Kind.Codec.Serve(json, value.Value.Span, value.Revision);
        JsonEvents.End(json);
    }

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents)
    {
        JsonWriter json = JsonEvents.Begin(output, "BOOKMARK");
        JsonEvents.WriteObject(json, kind.Description, new Bookmark(revision, endsInitialEvents));
        JsonEvents.End(json);
    }

    public override void WriteError(PooledBuffer output, StatusError error) => JsonEvents.WriteError(output, error);

    internal static void BeginList(PooledBuffer output, TypeMeta type)
    {
        var json = new JsonWriter(output);
        json.BeginObject();
        json.Property("\"kind\":"u8);
        json.Text(type.Kind);
        json.Property("\"apiVersion\":"u8);
        json.Text(type.ApiVersion);
        json.Property("\"items\":"u8);
        json.BeginArray();
    }

    /// <summary>Closes the items and writes the list's metadata, which is complete only now.</summary>
    internal static void EndList(JsonWriter json, ListMetadata facts)
    {
        json.EndArray();
        json.Property("\"metadata\":"u8);
        Objects.MetaV1.ListMeta.WriteJson(json, facts.ToMetadata());
        json.EndObject();
    }
}
