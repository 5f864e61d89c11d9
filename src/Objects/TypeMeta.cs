using System.Text.Json;
using Keelson.Objects.Json;

namespace Keelson.Objects;

/// <summary>apiVersion and kind of a document; empty if missing.</summary>
internal readonly record struct TypeMeta(string ApiVersion, string Kind)
{
    /// <summary>Reads both from the top level of a JSON object, wherever they are.</summary>
    /// <exception cref="ObjectFormatException">
    /// The beginning of the document is not valid, or a value is no string.
    /// </exception>
    public static TypeMeta Read(ReadOnlySpan<byte> json)
    {
        try
        {
            return Find(json);
        }
        catch (JsonException exception)
        {
            throw new ObjectFormatException(exception.Message);
        }
        catch (InvalidOperationException)
        {
            throw ObjectFormatException.OfInvalidText();
        }
    }

    private static TypeMeta Find(ReadOnlySpan<byte> json)
    {
        string? apiVersion = null;
        string? kind = null;
        var reader = new JsonObjectReader(json);
        bool isObject = reader.BeginObject();
        while (isObject && (apiVersion is null || kind is null) && reader.NextProperty())
        {
            if (reader.Name.SequenceEqual("apiVersion"u8))
            {
                apiVersion = reader.Text();
            }
            else if (reader.Name.SequenceEqual("kind"u8))
            {
                kind = reader.Text();
            }
            else
            {
                reader.Skip();
            }
        }

        return new TypeMeta(apiVersion ?? "", kind ?? "");
    }
}
