using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Etcd.Messages;

/// <summary>
/// The fields of an etcdserverpb.WatchResponse without its events. The events are encoded once for all watches, and
/// follow these fields (<see cref="WatchEventBytes"/>).
/// </summary>
internal readonly record struct WatchHead(AnswerHeader Header, long WatchId)
{
    private const int WatchIdField = 2;
    private const int CreatedField = 3;
    internal const int CanceledField = 4;
    internal const int CompactRevisionField = 5;
    internal const int CancelReasonField = 6;
    private const int FragmentField = 7;

    public bool Created { get; init; }

    public bool Canceled { get; init; }

    public long CompactRevision { get; init; }

    public string? CancelReason { get; init; }

    public bool Fragment { get; init; }

    /// <summary>The encoded size of these fields in bytes. The size of the message also includes the events.</summary>
    public int Bytes =>
        Header.FieldBytes
        + ProtoSize.Int64(WatchIdField, WatchId)
        + ProtoSize.Bool(CreatedField, Created)
        + ProtoSize.Bool(CanceledField, Canceled)
        + ProtoSize.Int64(CompactRevisionField, CompactRevision)
        + ProtoSize.Bytes(CancelReasonField, Encoding.UTF8.GetByteCount(CancelReason ?? string.Empty))
        + ProtoSize.Bool(FragmentField, Fragment);

    public void Write(IBufferWriter<byte> response)
    {
        int size = Bytes;
        var writer = new ProtoWriter(response.GetSpan(size));
        Header.WriteField(ref writer);
        writer.Int64(WatchIdField, WatchId);
        writer.Bool(CreatedField, Created);
        writer.Bool(CanceledField, Canceled);
        writer.Int64(CompactRevisionField, CompactRevision);
        if (!string.IsNullOrEmpty(CancelReason))
        {
            writer.Bytes(CancelReasonField, Encoding.UTF8.GetBytes(CancelReason));
        }

        writer.Bool(FragmentField, Fragment);
        response.Advance(size);
    }
}
