namespace Keelson.Network.Firewalls;

/// <summary>A chain of the machine's own firewall.</summary>
/// <param name="Name">Unique in its table.</param>
/// <param name="Hook">"input" or "forward"; empty for any other chain.</param>
/// <param name="DropsByPolicy">What no rule accepts is dropped.</param>
/// <param name="Rules">In their order.</param>
internal sealed record FirewallChain(string Name, string Hook, bool DropsByPolicy, IReadOnlyList<FirewallRule> Rules);
