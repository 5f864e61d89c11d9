namespace Keelson.Network.Firewalls;

/// <summary>What matters of a rule in the machine's own firewall.</summary>
/// <param name="Id">How the firewall's tool names the rule: by handle, or by its text.</param>
/// <param name="Comment">The comment of a <see cref="FirewallOpening"/>; empty if the rule is not ours.</param>
/// <param name="Target">
/// Where the rule sends packets whatever their addresses, ports and links: a chain, or <see cref="Deny"/>. Otherwise
/// empty.
/// </param>
internal sealed record FirewallRule(string Id, string Comment, string Target)
{
    /// <summary>No chain has this name.</summary>
    public const string Deny = "drop or reject";

    /// <summary>The rule sends some packets back to the calling chain.</summary>
    public bool Returns { get; init; }
}
