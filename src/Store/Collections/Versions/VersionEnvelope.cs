using System.Text.Json;

namespace Keelson.Store.Collections.Versions;

/// <summary>
/// An item of a later version than the first is stored as <c>["$version",2,VALUE]</c>. That is still JSON, and a
/// program that knows no versions fails to read it, where it would ignore a further member of an object.
/// </summary>
internal static class VersionEnvelope
{
    private const string Tag = "$version";

    public static Bytes Close(int version, Bytes json) => version == 1 && Open(json).Json.Length == json.Length
        ? json
        : (byte[])[.. Bytes.FromString($"[\"{Tag}\",{version},").Span, .. json.Span, (byte)']'];

    /// <summary>Any other value has the version 1.</summary>
    public static (int Version, Bytes Json) Open(Bytes stored)
    {
        if (stored.Span.TrimStart(" \t\r\n"u8) is not [(byte)'[', ..])
        {
            return (1, stored);
        }

        try
        {
            var reader = new Utf8JsonReader(stored.Span);
            if (reader.Read() && reader.Read() && reader.TokenType == JsonTokenType.String
                && reader.ValueTextEquals(Tag)
                && reader.Read() && reader.TokenType == JsonTokenType.Number && reader.TryGetInt32(out int version)
                && version >= 1 && reader.Read() && reader.TokenType != JsonTokenType.EndArray)
            {
                int start = (int)reader.TokenStartIndex;
                reader.Skip();
                return (version, new Bytes(stored.Memory[start..(int)reader.BytesConsumed]));
            }
        }
        catch (JsonException)
        {
            // The serializer reports what is wrong with it.
        }

        return (1, stored);
    }
}
