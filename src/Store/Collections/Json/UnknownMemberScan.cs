using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>Tells in one pass whether JSON may have a member that its contract does not know.</summary>
internal static class UnknownMemberScan
{
    /// <summary>Reads the value at the reader's token, and stops at the first unknown member.</summary>
    public static bool Finds(ref Utf8JsonReader reader, KnownMembers? known)
    {
        switch (reader.TokenType, known?.Kind)
        {
            case (JsonTokenType.StartObject, JsonTypeInfoKind.Object):
                return FindsInObject(ref reader, known!);
            case (JsonTokenType.StartObject, JsonTypeInfoKind.Dictionary or JsonTypeInfoKind.Enumerable):
                // A list is an object with the member $values when it has an $id or a $type.
                KnownMembers? values = known!.Kind == JsonTypeInfoKind.Dictionary ? known.Elements : known;
                while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
                {
                    if (reader.Read() && Finds(ref reader, values))
                    {
                        return true;
                    }
                }

                return false;
            case (JsonTokenType.StartArray, JsonTypeInfoKind.Enumerable):
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                {
                    if (Finds(ref reader, known!.Elements))
                    {
                        return true;
                    }
                }

                return false;
            default:
                reader.Skip();
                return false;
        }
    }

    private static bool FindsInObject(ref Utf8JsonReader reader, KnownMembers declared)
    {
        KnownMembers known = declared;
        int expected = 0;
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (declared.HasSubclasses && reader.ValueTextEquals(declared.Discriminator))
            {
                reader.Read();
                object name = reader.TokenType == JsonTokenType.Number ? reader.GetInt32() : reader.GetString() ?? "";
                known = declared.Subclass(name) ?? declared;
                continue;
            }

            int place = known.PlaceOf(ref reader, expected);
            if (place < 0 && known.KeepsOthers && !declared.IsMetadata(reader.GetString()!))
            {
                return true;
            }

            expected = place + 1;
            reader.Read();
            if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray
                && Finds(ref reader, place < 0 ? null : known.At(place)))
            {
                return true;
            }
        }

        return false;
    }
}
