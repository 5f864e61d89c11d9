using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>What reads have shown of a lease that has ended.</summary>
/// <param name="Keys">Each was written once, and ended with the lease.</param>
/// <param name="Alive">The last read that found them.</param>
/// <param name="Gone">The first that did not.</param>
internal sealed record LeaseLife(IReadOnlyList<KeyValue> Keys, Call Alive, Call Gone);
