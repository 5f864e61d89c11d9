namespace Keelson.Network.Dns;

/// <summary>What the cluster knows about a question.</summary>
/// <param name="Known">The code and the records so far.</param>
/// <param name="Outside">The name that the machine's resolvers must be asked for; null if the answer is whole.</param>
internal readonly record struct PlannedResponse(DnsMessage Known, string? Outside = null);
