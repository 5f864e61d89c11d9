namespace Keelson.Network.Balancers;

/// <summary>A balancer's address, and the index of the link on which its neighbours ask for it.</summary>
internal sealed record Announcement(int Link, IPAddress Address);
