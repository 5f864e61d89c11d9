namespace Keelson.NodeAgent;

/// <summary>What a node tells the controller of its cloud.</summary>
/// <param name="ProviderId">The machine's name there; empty if the cloud finds it by the node's.</param>
/// <param name="Address">The one of its addresses that shall come first; empty for any.</param>
public sealed record CloudMembership(string ProviderId, string Address);
