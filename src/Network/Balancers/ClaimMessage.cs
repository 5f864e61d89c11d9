namespace Keelson.Network.Balancers;

/// <summary>What nodes tell each other about an address. The numbers are sent, and must stay.</summary>
internal enum ClaimMessage
{
    None = 0,

    /// <summary>The sender has the address.</summary>
    Heartbeat = 1,

    /// <summary>The sender misses the heartbeats.</summary>
    Query = 2,

    /// <summary>The sender has given the address up.</summary>
    Release = 3,

    /// <summary>The sender takes the address. Only this message changes the caches of neighbours.</summary>
    Announce = 4,
}
