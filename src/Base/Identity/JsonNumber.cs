using System.Text.Json;

namespace Keelson.Base.Identity;

/// <summary>Reads a type that programs treat as a single number.</summary>
internal static class JsonNumber
{
    /// <summary>
    /// Also accepts an object with the number as its only property, which is what programs stored before the converters
    /// existed.
    /// </summary>
    public static long Read(ref Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            return reader.GetInt64();
        }

        long number = 0;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            if (reader.TokenType != JsonTokenType.PropertyName)
            {
                number = reader.GetInt64();
            }
        }

        return number;
    }
}
