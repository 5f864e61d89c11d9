using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;

namespace Keelson.StoreServer.Peers;

/// <summary>A message that is sent in its own frame: one of consensus, or one of a state transfer.</summary>
internal readonly struct PeerMessage
{
    private readonly Message? _message;
    private readonly StateMessage? _state;

    public PeerMessage(Message message)
    {
        _message = message;
        Bytes = MessageCodec.Size(message);
    }

    public PeerMessage(StateMessage state)
    {
        _state = state;
        Bytes = state.Size;
    }

    /// <summary>The message's size in the frame.</summary>
    public int Bytes { get; }

    /// <summary>Fills a frame of exactly header and <see cref="Bytes"/>.</summary>
    public void Write(Span<byte> frame)
    {
        Span<byte> payload = frame[PeerFrameLayout.HeaderBytes..];
        int written = _state?.Write(payload) ?? MessageCodec.Write(_message!, payload);
        Invariant.Require(written == Bytes);
        PeerFrame.Seal(_state is null ? PeerFrameKind.Message : PeerFrameKind.State, frame);
    }
}
