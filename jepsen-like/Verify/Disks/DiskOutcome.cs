namespace Keelson.Chaos.Disks;

/// <summary>How a member took a fault of its disk.</summary>
/// <param name="Away">The time from the end of the fault until the member served for good.</param>
/// <param name="Exits">How often the member exited, and was started again as by a service manager.</param>
/// <param name="Failure">Why the member is not whole; null if it is.</param>
internal sealed record DiskOutcome(TimeSpan Away, int Exits, string? Failure)
{
    public override string ToString() =>
        Failure ?? $"healthy after {Away.TotalSeconds:0.0} s{(Exits > 0 ? $" and {Exits} exits" : "")}";
}
