using System.Buffers.Binary;
using Keelson.Base.Identity;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// The response to a <see cref="PeerHello"/>: the responder's identity, and why it rejects the connection, if it does.
/// </summary>
internal readonly record struct HelloResponse(ushort Version, PeerRefusal Refusal, ClusterId Cluster, MemberId Member)
{
    public byte[] Encode()
    {
        var payload = new byte[PeerFrameLayout.AnswerBytes];
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(PeerFrameLayout.AnswerVersionOffset), Version);
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(PeerFrameLayout.AnswerReasonOffset), (ushort)Refusal);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.AnswerClusterOffset), Cluster.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.AnswerMemberOffset), Member.Value);
        return PeerFrame.Encode(
            Refusal == PeerRefusal.None ? PeerFrameKind.Welcome : PeerFrameKind.Refusal, payload);
    }

    /// <summary>False if the frame is not a hello response, or its kind contradicts its content.</summary>
    public static bool TryRead(PeerFrame frame, out HelloResponse answer)
    {
        answer = default;
        ReadOnlySpan<byte> payload = frame.Payload;
        if (frame.Kind is not (PeerFrameKind.Welcome or PeerFrameKind.Refusal)
            || payload.Length < PeerFrameLayout.AnswerBytes)
        {
            return false;
        }

        answer = new HelloResponse(
            BinaryPrimitives.ReadUInt16LittleEndian(payload[PeerFrameLayout.AnswerVersionOffset..]),
            (PeerRefusal)BinaryPrimitives.ReadUInt16LittleEndian(payload[PeerFrameLayout.AnswerReasonOffset..]),
            new ClusterId(BinaryPrimitives.ReadUInt64LittleEndian(payload[PeerFrameLayout.AnswerClusterOffset..])),
            new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(payload[PeerFrameLayout.AnswerMemberOffset..])));
        return (frame.Kind == PeerFrameKind.Welcome) == (answer.Refusal == PeerRefusal.None);
    }
}
