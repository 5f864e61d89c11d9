using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Columns;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Serializers;

/// <summary>
/// A table with a row for each object, as <c>kubectl get</c> shows it (apiserver, pkg/endpoints/handlers/response.go).
/// </summary>
/// <param name="apiVersion">The version that the client asked for: "meta.k8s.io/v1".</param>
/// <param name="includeObject">What each row includes: "None", the whole "Object", or its metadata.</param>
internal sealed class TableSerializer(TimeProvider time, string apiVersion, string includeObject) : Serializer
{
    public const string Form = "Table";

    /// <summary>In a watch only the first event has column definitions.</summary>
    private bool _hasNamedColumns;

    public FeatureSet Features { get; init; } = FeatureSet.Newest;

    public override string ContentType => MediaRange.Json;

    public static bool CanInclude(string includeObject) => includeObject is "" or "None" or "Metadata" or "Object";

    public override void WriteObject(PooledBuffer output, in StoredObject value)
    {
        var json = new JsonWriter(output);
        // Decoded first: an event that fails must not use up the column definitions.
        KubernetesObject decoded = value.DecodeForTable();
        Begin(json, value.Kind);
        WriteRow(json, value, decoded);
        End(json, new ListMetadata(value.Revision));
    }

    public override void BeginList(PooledBuffer output, ServedKind kind) => Begin(new JsonWriter(output), kind);

    public override void WriteItem(PooledBuffer output, in StoredObject value) =>
        WriteRow(new JsonWriter(output), value, value.DecodeForTable());

    public override void EndList(PooledBuffer output, ListMetadata facts) => End(new JsonWriter(output), facts);

    public override void WriteEvent(PooledBuffer output, string type, in StoredObject value)
    {
        JsonWriter json = JsonEvents.Begin(output, type);
        WriteObject(output, value);
        JsonEvents.End(json);
    }

    public override void WriteBookmark(
        PooledBuffer output, ServedKind kind, Revision revision, bool endsInitialEvents)
    {
        // A bookmark is a row whose object has a version only.
        var bookmark = new Bookmark(revision, endsInitialEvents);
        var value = (KubernetesObject)ObjectJson.Read(kind.Description, "{}"u8);
        JsonWriter json = JsonEvents.Begin(output, "BOOKMARK");
        Begin(json, kind);
        BeginRow(json, value);
        if (includeObject == "Object")
        {
            JsonEvents.WriteObject(json, kind.Description, bookmark);
        }
        else
        {
            JsonEvents.WriteObject(json, new TypeMeta(apiVersion, MetadataSerializer.Form), bookmark);
        }

        json.EndObject();
        End(json, new ListMetadata(revision));
        JsonEvents.End(json);
    }

    public override void WriteError(PooledBuffer output, StatusError error) => JsonEvents.WriteError(output, error);

    private static void End(JsonWriter json, ListMetadata facts) => ObjectJsonSerializer.EndList(json, facts);

    private static void WriteColumn(JsonWriter json, ColumnDefinition column)
    {
        json.Separate();
        json.BeginObject();
        json.Property("\"name\":"u8);
        json.Text(column.Name);
        json.Property("\"type\":"u8);
        json.Text(column.Type);
        json.Property("\"format\":"u8);
        json.Text(column.Format);
        json.Property("\"description\":"u8);
        json.Text(column.Description);
        json.Property("\"priority\":"u8);
        json.Number(column.Priority);
        json.EndObject();
    }

    private void Begin(JsonWriter json, ServedKind kind)
    {
        json.Raw("{\"kind\":\"Table\",\"apiVersion\":"u8);
        json.Text(apiVersion);
        json.Property("\"columnDefinitions\":"u8);
        if (_hasNamedColumns)
        {
            json.Null();
        }
        else
        {
            json.BeginArray();
            foreach (ColumnDefinition column in kind.Description.Columns)
            {
                WriteColumn(json, column);
            }

            json.EndArray();
        }

        _hasNamedColumns = true;
        json.Property("\"rows\":"u8);
        json.BeginArray();
    }

    private void WriteRow(JsonWriter json, in StoredObject value, KubernetesObject decoded)
    {
        BeginRow(json, decoded);
        switch (includeObject)
        {
            case "None":
                json.Null();
                break;
            case "Object":
                value.Kind.Codec.Serve(json, value.Value.Span, value.Revision);
                break;
            default:
                MetadataSerializer.Write(json, value, apiVersion);
                break;
        }

        json.EndObject();
    }

    /// <summary>Writes the cells; the caller adds the object.</summary>
    private void BeginRow(JsonWriter json, KubernetesObject value)
    {
        json.Separate();
        json.BeginObject();
        json.Property("\"cells\":"u8);
        json.BeginArray();
        value.WriteCells(new TableRow(json, time.GetUtcNow()) { Features = Features });
        json.EndArray();
        if (Completion.Of(value) is { } completion)
        {
            json.Property("\"conditions\":[{\"type\":\"Completed\",\"status\":\"True\",\"reason\":"u8);
            json.Text(completion.Reason);
            json.Property("\"message\":"u8);
            json.Text(completion.Message);
            json.Raw("}]"u8);
        }

        json.Property("\"object\":"u8);
    }
}
