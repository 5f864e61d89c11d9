namespace Keelson.Simulation.Histories;

/// <summary>Ends a history in which a check has failed.</summary>
internal sealed class BrokenPromiseException(string message) : Exception(message);
