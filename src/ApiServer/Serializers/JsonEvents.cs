using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Serializers;

/// <summary>Watch events in JSON, one per line.</summary>
internal static class JsonEvents
{
    /// <summary>Begins an event; the caller writes the object and calls <see cref="End"/>.</summary>
    public static JsonWriter Begin(PooledBuffer output, string type)
    {
        var json = new JsonWriter(output);
        json.Raw("{\"type\":"u8);
        json.Text(type);
        json.Raw(",\"object\":"u8);
        return json;
    }

    public static void End(JsonWriter json) => json.Raw("}\n"u8);

    public static void WriteError(PooledBuffer output, StatusError error)
    {
        JsonWriter json = Begin(output, "ERROR");
        ObjectJson.Write(json, error.ToStatus());
        End(json);
    }

    public static void WriteBookmark(PooledBuffer output, TypeMeta type, Bookmark bookmark)
    {
        JsonWriter json = Begin(output, "BOOKMARK");
        WriteObject(json, type, bookmark);
        End(json);
    }

    /// <summary>Writes a bookmark as an empty object of its kind, with the fields that are never left out.</summary>
    public static void WriteObject(JsonWriter json, KindDescription kind, Bookmark bookmark)
    {
        if (kind.Custom is not null)
        {
            WriteObject(json, new TypeMeta(kind.ApiVersion, kind.Name), bookmark);
            return;
        }

        var empty = (KubernetesObject)ObjectJson.Read(kind, "{}"u8);
        empty.Metadata = bookmark.ToMetadata();
        ObjectJson.Write(json, empty);
    }

    /// <summary>Writes a bookmark's object, which has a kind and a version only.</summary>
    public static void WriteObject(JsonWriter json, TypeMeta type, Bookmark bookmark)
    {
        json.BeginObject();
        json.Property("\"kind\":"u8);
        json.Text(type.Kind);
        json.Property("\"apiVersion\":"u8);
        json.Text(type.ApiVersion);
        json.Property("\"metadata\":"u8);
        Objects.MetaV1.ObjectMeta.WriteJson(json, bookmark.ToMetadata());
        json.EndObject();
    }
}
