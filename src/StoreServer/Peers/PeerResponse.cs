using System.Buffers.Binary;
using System.Text;
using Keelson.Base.Identity;
using Keelson.Rpc;

namespace Keelson.StoreServer.Peers;

/// <summary>
/// The response to a <see cref="PeerRequest"/>: a status as gRPC has it, and a message when that is OK.
/// </summary>
/// <param name="Index">A state that has applied the log up to this index reflects the response.</param>
/// <param name="Message">Empty when the status is not OK.</param>
internal readonly record struct PeerResponse(RpcStatus Status, LogIndex Index, ReadOnlyMemory<byte> Message)
{
    public static PeerResponse Of(RpcStatus status) => new(status, default, default);

    public byte[] Encode()
    {
        ReadOnlySpan<byte> rest = Status.IsOK ? Message.Span : Encoding.UTF8.GetBytes(Status.Message ?? "");
        var payload = new byte[PeerFrameLayout.ResponseBytes + rest.Length];
        BinaryPrimitives.WriteInt32LittleEndian(
            payload.AsSpan(PeerFrameLayout.ResponseCodeOffset), (int)Status.Code);
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(PeerFrameLayout.ResponseIndexOffset), Index.Value);
        rest.CopyTo(payload.AsSpan(PeerFrameLayout.ResponseBytes));
        return PeerFrame.Encode(PeerFrameKind.Response, payload);
    }

    /// <summary>False when this is no response.</summary>
    public static bool TryRead(PeerFrame frame, out PeerResponse response)
    {
        response = default;
        if (frame.Kind != PeerFrameKind.Response || frame.Payload.Length < PeerFrameLayout.ResponseBytes)
        {
            return false;
        }

        var code = (StatusCode)BinaryPrimitives.ReadInt32LittleEndian(
            frame.Payload.AsSpan(PeerFrameLayout.ResponseCodeOffset));
        var index = new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(
            frame.Payload.AsSpan(PeerFrameLayout.ResponseIndexOffset)));
        ReadOnlyMemory<byte> rest = frame.Payload.AsMemory(PeerFrameLayout.ResponseBytes);
        response = code == StatusCode.OK
            ? new PeerResponse(RpcStatus.OK, index, rest)
            : new PeerResponse(new RpcStatus(code, Encoding.UTF8.GetString(rest.Span)), index, default);
        return true;
    }
}
