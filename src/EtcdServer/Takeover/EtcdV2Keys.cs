using System.Text.Json;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// Finds out whether an etcd has keys of the v2 API. They are not in its database, but below /1 of a tree that it saves
/// as JSON now and then (etcd 3.5, api/v2store and api/snap).
/// </summary>
internal static class EtcdV2Keys
{
    /// <summary>Whether an entry is such a write: a Request with a method and a path.</summary>
    public static bool AreSetBy(ReadOnlySpan<byte> request) =>
        ProtoField.Bytes(request, 2) is [(byte)'P', ..] && ProtoField.Bytes(request, 3).StartsWith("/1/"u8);

    /// <param name="snapshot">The content of a file *.snap.</param>
    public static bool AreIn(ReadOnlySpan<byte> snapshot)
    {
        var reader = new Utf8JsonReader(
            ProtoField.Bytes(ProtoField.Bytes(snapshot, 2), 1), new JsonReaderOptions { MaxDepth = int.MaxValue });
        try
        {
            return Enter(ref reader, "Root") && Enter(ref reader, "Children") && Enter(ref reader, "1")
                && Enter(ref reader, "Children") && reader.Read() && reader.TokenType == JsonTokenType.StartObject
                && reader.Read() && reader.TokenType == JsonTokenType.PropertyName;
        }
        catch (JsonException)
        {
            // etcd skips a damaged snapshot too; newer versions write no tree at all.
            return false;
        }
    }

    /// <summary>Moves the reader from before an object to the name of one of its properties.</summary>
    private static bool Enter(ref Utf8JsonReader reader, string name)
    {
        bool isObject = reader.Read() && reader.TokenType == JsonTokenType.StartObject;
        while (isObject && reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals(name))
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }
}
