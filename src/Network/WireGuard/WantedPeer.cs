namespace Keelson.Network.WireGuard;

/// <summary>A peer as a device is to have it.</summary>
/// <param name="Name">Outlasts the key, so that a new key is tried where the old one was heard.</param>
/// <param name="Ranges">Its allowed addresses.</param>
/// <param name="Candidates">Where to look for it, in turn; null if it is only to be accepted when it calls.</param>
internal sealed record WantedPeer(
    string Key, string Name, IReadOnlyList<IPNetwork> Ranges, IReadOnlyList<IPEndPoint>? Candidates);
