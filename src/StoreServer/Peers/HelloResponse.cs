using System.Buffers.Binary;
using Keelson.Base.Identity;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// The response to a <see cref="PeerHello"/>: the responder's identity, and why it rejects the connection, if it does.
/// </summary>
internal readonly record struct HelloResponse(ushort Version, PeerRefusal Refusal, ClusterId Cluster, MemberId Member)
{
    /// <summary>The ID of the responder's generation.</summary>
    public ulong Generation { get; init; }

    public byte[] Encode()
    {
        var payload = new byte[PeerFrameLayout.ReplyBytes + sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.ReplyBytes), Generation);
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(PeerFrameLayout.ReplyVersionOffset), Version);
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(PeerFrameLayout.ReplyReasonOffset), (ushort)Refusal);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.ReplyClusterOffset), Cluster.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(payload.AsSpan(PeerFrameLayout.ReplyMemberOffset), Member.Value);
        return PeerFrame.Encode(
            Refusal == PeerRefusal.None ? PeerFrameKind.Welcome : PeerFrameKind.Refusal, payload);
    }

    /// <summary>False if the frame is not a hello response, or its kind contradicts its content.</summary>
    public static bool TryRead(PeerFrame frame, out HelloResponse response)
    {
        response = default;
        ReadOnlySpan<byte> payload = frame.Payload;
        if (frame.Kind is not (PeerFrameKind.Welcome or PeerFrameKind.Refusal)
            || payload.Length < PeerFrameLayout.ReplyBytes)
        {
            return false;
        }

        ReadOnlySpan<byte> rest = payload[PeerFrameLayout.ReplyBytes..];
        response = new HelloResponse(
            rest.Length < sizeof(ulong)
                ? PeerFrameLayout.RetiredVersion
                : BinaryPrimitives.ReadUInt16LittleEndian(payload[PeerFrameLayout.ReplyVersionOffset..]),
            (PeerRefusal)BinaryPrimitives.ReadUInt16LittleEndian(payload[PeerFrameLayout.ReplyReasonOffset..]),
            new ClusterId(BinaryPrimitives.ReadUInt64LittleEndian(payload[PeerFrameLayout.ReplyClusterOffset..])),
            new MemberId(BinaryPrimitives.ReadUInt64LittleEndian(payload[PeerFrameLayout.ReplyMemberOffset..])))
        {
            Generation = rest.Length < sizeof(ulong) ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(rest),
        };
        return (frame.Kind == PeerFrameKind.Welcome) == (response.Refusal == PeerRefusal.None);
    }
}
