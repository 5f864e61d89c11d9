using Keelson.Base.Codec;

namespace Keelson.Etcd.Messages;

/// <summary>
/// Encodes an mvccpb.Event as a field of a WatchResponse, including tag and length. Encoded events can therefore be
/// copied into any response without changes.
/// </summary>
internal static class WatchEventBytes
{
    public const int EventsField = 11;
    public const int TypeField = 1;
    public const int KeyValueField = 2;
    public const int PreviousField = 3;

    /// <param name="keyValueBytes">The size of the encoded mvccpb.KeyValue.</param>
    /// <param name="previousBytes">The size of the encoded previous key-value pair; 0 if there is none.</param>
    /// <param name="isDelete">Whether the event is a deletion. The type of a put is 0, which is not encoded.</param>
    public static int Size(int keyValueBytes, int previousBytes, bool isDelete) =>
        ProtoSize.Message(EventsField, EventSize(keyValueBytes, previousBytes, isDelete));

    public static void Write(
        ref ProtoWriter writer, bool isDelete, ReadOnlySpan<byte> keyValue, ReadOnlySpan<byte> previous)
    {
        writer.BeginMessage(EventsField, EventSize(keyValue.Length, previous.Length, isDelete));
        writer.Bool(TypeField, isDelete);
        writer.BeginMessage(KeyValueField, keyValue.Length);
        writer.Raw(keyValue);
        writer.Bytes(PreviousField, previous);
    }

    private static int EventSize(int keyValueBytes, int previousBytes, bool isDelete) =>
        ProtoSize.Bool(TypeField, isDelete)
        + ProtoSize.Message(KeyValueField, keyValueBytes)
        + ProtoSize.Bytes(PreviousField, previousBytes);
}
