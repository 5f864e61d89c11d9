namespace Keelson.Chaos.Faults;

/// <summary>A fault of one server as it happened, in the time of the run.</summary>
internal sealed record FaultSpan(FaultKind Kind, string Server, TimeSpan Began, TimeSpan Ended);
