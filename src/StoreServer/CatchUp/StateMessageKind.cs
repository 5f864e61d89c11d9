namespace Keelson.StoreServer.CatchUp;

/// <summary>The kinds of messages in a state transfer; the values are on the wire.</summary>
internal enum StateMessageKind : byte
{
    /// <summary>Requests the piece with this number; the first request begins a transfer.</summary>
    Request = 1,

    /// <summary>Carries the requested piece.</summary>
    Piece = 2,

    /// <summary>The sender does not know the transfer, or no longer does; the receiver must begin a new one.</summary>
    Gone = 3,

    /// <summary>Takes the place of <see cref="Gone"/> when a member with a damaged state answers a probe.</summary>
    Damaged = 4,
}
