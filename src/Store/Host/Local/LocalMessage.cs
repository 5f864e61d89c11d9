namespace Keelson.Store.Host.Local;

/// <summary>The kinds of messages between a running program and the tool (docs/formats/local-access.md).</summary>
internal enum LocalMessage
{
    /// <summary>No message: the other side has closed the connection.</summary>
    None = 0,

    Hello = 1,
    Refusal = 2,
    Response = 3,
    Range = 4,
    Txn = 5,
    LeaseGrant = 6,
    LeaseTimeToLive = 7,
    Watch = 8,
}
