namespace Keelson.Rpc.Tunnels;

/// <summary>What a frame of a tunnel does (docs/formats/tunnel.md).</summary>
internal enum TunnelFrameType : byte
{
    Open = 1,
    Accept = 2,
    Refuse = 3,
    Data = 4,
    Credit = 5,
    Close = 6,
    Reset = 7,
    Ping = 8,
    Pong = 9,

    /// <summary>The sender still hears through its tunnel before this one, where its own frames may be late.</summary>
    Vouch = 10,

    /// <summary>The sender stops. A connection that merely ends may also have been dropped by a router.</summary>
    Leave = 11,
}
