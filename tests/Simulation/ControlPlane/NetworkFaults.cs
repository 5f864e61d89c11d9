namespace Keelson.Simulation.ControlPlane;

/// <summary>The network's fault rates. Faults stop near the end of a run, so that the cluster can converge.</summary>
internal sealed class NetworkFaults(SeededRandom random)
{
    private const int DelayMillisecondsMax = 20;
    private const int SlowMillisecondsMax = 2000;
    private const int SlowOneIn = 50;
    private const int PauseSecondsMax = 60;

    /// <summary>One in this many messages is lost; 0 for none.</summary>
    public int LosesOneIn { get; set; }

    /// <summary>In one of this many writes, the writer dies before it gets the response; 0 for none.</summary>
    public int KillsOneIn { get; set; }

    /// <summary>
    /// In one of this many writes, the writer is paused first, and another may become leader meanwhile.
    /// </summary>
    public int PausesOneIn { get; set; }

    /// <summary>A planted fault: watches miss one in this many events, which no server may allow; 0 for none.</summary>
    public int HidesOneIn { get; set; }

    public TimeSpan Delay() => TimeSpan.FromMilliseconds(
        1 + random.Below(LosesOneIn > 0 && random.Below(SlowOneIn) == 0 ? SlowMillisecondsMax : DelayMillisecondsMax));

    /// <summary>Zero for most writes.</summary>
    public TimeSpan PauseBeforeWrite() => PausesOneIn > 0 && random.Below(PausesOneIn) == 0
        ? TimeSpan.FromSeconds(random.Below(PauseSecondsMax))
        : TimeSpan.Zero;

    public bool HidesEvent() => HidesOneIn > 0 && random.Below(HidesOneIn) == 0;

    public bool LosesMessage() => LosesOneIn > 0 && random.Below(LosesOneIn) == 0;

    public bool KillsAfterWrite() => KillsOneIn > 0 && random.Below(KillsOneIn) == 0;
}
