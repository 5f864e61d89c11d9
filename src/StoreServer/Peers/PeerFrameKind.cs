namespace Keelson.StoreServer.Peers;

/// <summary>What a frame between members holds; the values are on the wire (docs/formats/peer.md).</summary>
internal enum PeerFrameKind
{
    /// <summary>No frame.</summary>
    None = 0,

    /// <summary>The first frame of a connection, from the member that opened it.</summary>
    Hello = 1,

    /// <summary>Accepts the hello: messages may follow.</summary>
    Welcome = 2,

    /// <summary>Rejects the hello; the last frame.</summary>
    Refusal = 3,

    /// <summary>A message of consensus (docs/formats/raft-message.md).</summary>
    Message = 4,

    /// <summary>Checks the connection; sent by the member that opened it.</summary>
    Ping = 5,

    /// <summary>Answers a ping with its stamp. Stamp 0 only reports that bytes are arriving.</summary>
    Pong = 6,

    /// <summary>A request for a state, or a piece of one (docs/formats/catch-up.md).</summary>
    State = 7,

    /// <summary>The request on a single-request connection.</summary>
    Request = 8,

    /// <summary>The response, and the last frame.</summary>
    Response = 9,
}
