namespace Keelson.Chaos.Faults;

/// <summary>Chooses a control plane's faults in advance, so that a seed reproduces them.</summary>
internal static class FaultPlan
{
    private const double WaitSecondsMax = 3;

    /// <summary>Most elections are over after two seconds: some faults end before, some after.</summary>
    private const double LengthSecondsMax = 5;

    /// <summary>The faults that only a control plane gets, one at a time.</summary>
    public static IReadOnlyList<FaultKind> Outages { get; } =
    [
        FaultKind.FullDisk, FaultKind.FullQuota, FaultKind.NewAddress, FaultKind.DeadRuntime, FaultKind.RebootAll,
        FaultKind.ForgetfulNat, FaultKind.Quiet,
    ];

    /// <summary>The faults from which a member returns only if it can repair itself.</summary>
    public static IReadOnlyList<FaultKind> Damage { get; } =
        [FaultKind.FlippedBit, FaultKind.TruncatedFile, FaultKind.DeletedFile, FaultKind.LostDisk];

    /// <summary>The faults for which members need disks of their own.</summary>
    public static IReadOnlyList<FaultKind> Delays { get; } = [FaultKind.StalledDisk, FaultKind.SlowDisk];

    /// <summary>The faults for which members need network namespaces.</summary>
    public static IReadOnlyList<FaultKind> Cuts { get; } = [FaultKind.Isolate, FaultKind.Mute, FaultKind.CutLink];

    /// <param name="options">Seed, time, kinds, and how many members there are.</param>
    /// <param name="timeScale">Returns the factor by which the next fault's times are scaled.</param>
    /// <param name="areNodes">Only nodes can lose power.</param>
    public static IReadOnlyList<Fault> Make(
        ChaosOptions options,
        Func<Random, (double Wait, double Length)>? timeScale = null,
        bool areNodes = false)
    {
        var random = new Random(options.Seed);
        FaultKind[] kinds =
        [
            .. options.Faults.Where(kind => (kind == FaultKind.PowerLoss && areNodes)
                || kind is FaultKind.Kill or FaultKind.Pause or FaultKind.Isolate or FaultKind.Mute),
        ];
        List<Fault> faults = [];
        var left = options.Duration;
        while (kinds.Length > 0 && left > TimeSpan.Zero)
        {
            Fault fault = Next(random, kinds, options.Members);
            (double wait, double length) = timeScale?.Invoke(random) ?? (1, 1);
            fault = fault with { Wait = fault.Wait * wait, Length = fault.Length * length };
            left -= fault.Wait;
            if (left > TimeSpan.Zero)
            {
                // Shortened rather than dropped, or short runs would never have a long fault.
                faults.Add(fault.Length < left ? fault : fault with { Length = left });
            }

            left -= fault.Length;
        }

        return faults;
    }

    /// <summary>Mostly one member; in one of five cases any number, so that sometimes there is no majority.</summary>
    private static Fault Next(Random random, FaultKind[] kinds, int members)
    {
        int count = random.Next(5) == 0 ? random.Next(1, members + 1) : 1;
        int[] order = [.. Enumerable.Range(0, members)];
        random.Shuffle(order);
        return new Fault(
            kinds[random.Next(kinds.Length)],
            order[..count],
            TimeSpan.FromSeconds(random.NextDouble() * WaitSecondsMax),
            TimeSpan.FromSeconds(random.NextDouble() * LengthSecondsMax));
    }
}
