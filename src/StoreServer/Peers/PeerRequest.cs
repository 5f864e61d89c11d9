namespace Keelson.StoreServer.Peers;

/// <summary>A request from one member to another.</summary>
internal readonly record struct PeerRequest(PeerRequestKind Kind, ReadOnlyMemory<byte> Message)
{
    public byte[] Encode()
    {
        var payload = new byte[PeerFrameLayout.RequestBytes + Message.Length];
        payload[PeerFrameLayout.RequestKindOffset] = (byte)Kind;
        Message.Span.CopyTo(payload.AsSpan(PeerFrameLayout.RequestBytes));
        return PeerFrame.Encode(PeerFrameKind.Request, payload);
    }

    /// <summary>False if the frame is not a request. An unknown kind of request is accepted.</summary>
    public static bool TryRead(PeerFrame frame, out PeerRequest request)
    {
        bool isRequest = frame.Kind == PeerFrameKind.Request && frame.Payload.Length >= PeerFrameLayout.RequestBytes;
        request = isRequest
            ? new PeerRequest(
                (PeerRequestKind)frame.Payload[PeerFrameLayout.RequestKindOffset],
                frame.Payload.AsMemory(PeerFrameLayout.RequestBytes))
            : default;
        return isRequest;
    }
}
