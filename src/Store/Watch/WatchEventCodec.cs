using Keelson.Base.Codec;
using Keelson.Store.History;

namespace Keelson.Store.Watch;

/// <summary>
/// One mvccpb.Event as it appears in an etcdserverpb.WatchResponse: field 11 with tag and length, so that any run of
/// events can be copied into any response unchanged.
/// </summary>
internal static class WatchEventCodec
{
    public const int EventsField = 11;
    public const int TypeField = 1;
    public const int KeyValueField = 2;
    public const int PreviousField = 3;

    /// <summary>
    /// A creation has no previous value, even if the same transaction deleted the key before (etcd 3.5,
    /// api/v3rpc/watch.go: IsCreateEvent).
    /// </summary>
    public static bool IsCreation(HistoryFrame frame, in KeyValueView keyValue) =>
        !frame.IsTombstone && keyValue.CreateRevision == frame.Revision.Revision;

    public static int Size(bool isDelete, int keyValueBytes, int previousBytes) =>
        ProtoSize.Message(EventsField, MessageSize(isDelete, keyValueBytes, previousBytes));

    /// <summary>Writes exactly <see cref="Size"/> bytes. The type PUT is 0 and therefore left out.</summary>
    public static void Write(
        Span<byte> destination, bool isDelete, ReadOnlySpan<byte> keyValue, ReadOnlySpan<byte> previous)
    {
        int gap = WriteWithGap(destination, isDelete, keyValue, previous.Length);
        previous.CopyTo(destination[gap..]);
    }

    /// <summary>Writes all but the bytes of the previous value, which come last. Returns their offset.</summary>
    public static int WriteWithGap(
        Span<byte> destination, bool isDelete, ReadOnlySpan<byte> keyValue, int previousBytes)
    {
        var writer = new ProtoWriter(destination);
        writer.BeginMessage(EventsField, MessageSize(isDelete, keyValue.Length, previousBytes));
        writer.Bool(TypeField, isDelete);
        writer.Bytes(KeyValueField, keyValue);
        if (previousBytes > 0)
        {
            writer.BeginMessage(PreviousField, previousBytes);
        }

        return writer.Position;
    }

    private static int MessageSize(bool isDelete, int keyValueBytes, int previousBytes) =>
        ProtoSize.Bool(TypeField, isDelete)
        + ProtoSize.Bytes(KeyValueField, keyValueBytes)
        + ProtoSize.Bytes(PreviousField, previousBytes);
}
