namespace Keelson.Simulation.World;

/// <summary>Scheduling of a machine's threads.</summary>
/// <param name="StepMicrosecondsMax">Maximum duration of a step without disk calls.</param>
/// <param name="WakeMicrosecondsMax">Usual maximum delay between wake-up and step.</param>
/// <param name="PreemptPerMille">Frequency of preemptions.</param>
/// <param name="PreemptMicrosecondsMax">Maximum duration of a preemption.</param>
internal sealed record ScheduleSettings(
    int StepMicrosecondsMax, int WakeMicrosecondsMax, int PreemptPerMille, int PreemptMicrosecondsMax)
{
    public static readonly ScheduleSettings Quiet = new(20, 50, 0, 1);

    /// <summary>Random parameters.</summary>
    public static ScheduleSettings Draw(SeededRandom random) => new(
        1 + random.Below(100),
        1 + random.Below(random.Below(3) == 0 ? 3000 : 200),
        random.Below(2) * random.Below(30),
        1 + random.Below(50_000));

    public long DrawStep(SeededRandom random) => 1 + random.Below(StepMicrosecondsMax);

    public long DrawWake(SeededRandom random)
    {
        int wake = 1 + random.Below(WakeMicrosecondsMax);
        return random.Below(1000) < PreemptPerMille ? wake + random.Below(PreemptMicrosecondsMax) : wake;
    }
}
