namespace Keelson.Bench.Everyday;

/// <summary>What bare members and their client send: this byte, and then zeros up to the real message's size.</summary>
internal enum BareMessage
{
    None,
    Put,
    Response,
    Append,
    Appended,
    Heartbeat,
    Alive,
    Committed,
}
