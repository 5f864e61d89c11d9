namespace Keelson.Chaos.Faults;

/// <summary>When a fault actually affected one server, relative to the start of the run.</summary>
internal sealed record FaultSpan(FaultKind Kind, string Server, TimeSpan Began, TimeSpan Ended);
