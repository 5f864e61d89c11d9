using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>Helpers to write documents property by property.</summary>
internal static class DocumentWriting
{
    public static void Text(this JsonWriter json, string name, string value)
    {
        json.Property(name);
        json.Text(value);
    }

    /// <summary>Omitted if empty.</summary>
    public static void Texts(this JsonWriter json, string name, IReadOnlyList<string> values)
    {
        if (values.Count > 0)
        {
            json.Array(name, values, value => json.Text(value));
        }
    }

    /// <summary>Writes a property whose value is an object.</summary>
    public static void Object(this JsonWriter json, string name, Action writeContent)
    {
        json.Property(name);
        json.Object(writeContent);
    }

    public static void Object(this JsonWriter json, Action writeContent)
    {
        json.BeginObject();
        writeContent();
        json.EndObject();
    }

    public static void Array<T>(this JsonWriter json, string name, IEnumerable<T> elements, Action<T> writeElement)
    {
        json.Property(name);
        json.BeginArray();
        foreach (T element in elements)
        {
            json.Separate();
            writeElement(element);
        }

        json.EndArray();
    }
}
