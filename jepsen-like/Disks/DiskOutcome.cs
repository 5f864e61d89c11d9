namespace Keelson.Chaos.Disks;

/// <summary>How a cluster took a fault of one member's disk.</summary>
/// <param name="Pause">The longest time in which one of the other members acknowledged no write.</param>
/// <param name="Away">The time from the end of the fault until the member served for good.</param>
/// <param name="Exits">How often the member exited, and was started again as by a service manager.</param>
/// <param name="Failure">Why the member is not whole; null if it is.</param>
internal sealed record DiskOutcome(TimeSpan Pause, TimeSpan Away, int Exits, string? Failure)
{
    public override string ToString() => $"writes paused {Pause.TotalSeconds:0.0} s; "
        + (Failure ?? $"whole after {Away.TotalSeconds:0.0} s{(Exits > 0 ? $" and {Exits} exits" : "")}");
}
