namespace Keelson.Simulation.Histories;

/// <summary>
/// Simulates the life of a cluster for one seed: an operator founds it and takes random steps, while machines crash.
/// After each step, every machine must be back or print a command that works, and no write may be lost unnamed.
/// </summary>
internal sealed class HistoryRun
{
    /// <summary>A step's crash, if it has one, comes within this time.</summary>
    public const int CrashMicrosecondsMax = 6 * Second;

    private const int Second = HistoryStage.Second;

    private readonly HistoryStage _stage;
    private readonly OperatedCluster _cluster;
    private readonly RoutineSteps _routine;
    private readonly RescueSteps _rescue;
    private readonly DiskSteps _disks;
    private readonly NeighbourSteps _neighbours;
    private readonly List<HistoryStep> _taken = [];

    public HistoryRun(ulong seed, HistoryCanary canary = HistoryCanary.None)
    {
        _stage = new HistoryStage(seed, canary);
        _cluster = new OperatedCluster(_stage);
        _routine = new RoutineSteps(_stage, _cluster);
        _rescue = new RescueSteps(_stage, _cluster, _routine);
        _disks = new DiskSteps(_stage, _cluster, _rescue);
        _neighbours = new NeighbourSteps(_stage, _cluster, _rescue);
        Founders = _stage.Pick([1, 1, 2, 3, 3, 3, 3, 5]);

        // A seed that has only some kinds of steps repeats and combines those more often.
        HistoryStep[] kinds = [HistoryStep.Grow, .. Enum.GetValues<HistoryStep>().Where(_ => _stage.OneIn(2))];
        Steps =
        [
            .. Enumerable.Repeat(HistoryStep.Grow, _stage.OneIn(3) ? 0 : Math.Max(0, 3 - Founders)),
            .. Enumerable.Range(0, 3 + _stage.Random.Below(8)).Select(_ => _stage.Pick(kinds)),
        ];
    }

    public int Founders { get; init; }

    public IReadOnlyList<HistoryStep> Steps { get; init; }

    /// <summary>A history with the steps in which a planted bug matters. The seed draws all else.</summary>
    /// <param name="isPlanted">False for the same history without the bug.</param>
    public static HistoryRun Plant(ulong seed, HistoryCanary canary, bool isPlanted = true) =>
        new(seed, isPlanted ? canary : HistoryCanary.None)
        {
            Founders = canary is HistoryCanary.HidesCallers or HistoryCanary.TrustsALoneLeader
                or HistoryCanary.HidesTheLineage or HistoryCanary.CopyPassesForSuccessor ? 1 : 3,
            Steps = canary switch
            {
                HistoryCanary.HidesCallers => [HistoryStep.Grow, HistoryStep.Grow, HistoryStep.EmptyDisk],
                HistoryCanary.ForceKeepsTheGeneration or HistoryCanary.IgnoresRejoin => [HistoryStep.Force],
                HistoryCanary.TrustsALoneLeader => [HistoryStep.Grow, HistoryStep.Grow, HistoryStep.SetDiskBack],
                HistoryCanary.HidesTheLineage => [HistoryStep.Grow, HistoryStep.Grow, HistoryStep.RestoreFounder],
                HistoryCanary.CopyPassesForSuccessor => [HistoryStep.Grow, HistoryStep.Grow, HistoryStep.Drill],
                HistoryCanary.NeverAsksAgain => [HistoryStep.EmptyMostDisks],
                HistoryCanary.DismissesTheReplaced or HistoryCanary.ForgetsTheVerdict =>
                    [HistoryStep.StartWithoutVolume],
                HistoryCanary.ReadmitsTheRemoved => [HistoryStep.Shrink],
                HistoryCanary.ForgetsWhatWasCommitted or HistoryCanary.KeepsNothing => [HistoryStep.SetMostDisksBack],
                _ => [HistoryStep.Restore, HistoryStep.Restore],
            },
        };

    public SeedReport Run()
    {
        string? violation = null;
        try
        {
            Live();
        }
        catch (Exception exception)
        {
            violation = exception is BrokenPromiseException ? exception.Message : $"{exception}";
        }

        var report = new SeedReport(_stage.World.Seed, $"{Founders} founders, then {string.Join(' ', _taken)}")
        {
            Violation = violation,
            Journal = _stage.Journal,
            TraceHash = _stage.World.Trace.Value,
            Events = _stage.World.Count,
            Calls = (_stage.Writes.Sent, _stage.Writes.Acknowledged),
            VirtualMicroseconds = _stage.World.Now,
            Boots = _stage.Machines.Sum(static machine => machine.Boots),
        };
        _stage.Machines.ForEach(static machine => machine.Crash(losesPower: false));
        return report;
    }

    private void Live()
    {
        PlanCrash();
        _cluster.Members.AddRange(Enumerable.Range(0, Founders).Select(_ => _stage.AddMachine()));
        _routine.Found(_cluster.Members[0].Flags.InitialClusterToken);
        _cluster.Settle();
        foreach (HistoryStep step in Steps.Append(HistoryStep.BringBack))
        {
            _rescue.TakeBackup();
            _disks.TakeSnapshots();
            _stage.Wait(_stage.Random.Below(2 * Second));
            _stage.Tell($"== {step}");
            _taken.Add(step);
            PlanCrash();
            if (!Take(step))
            {
                _taken.RemoveAt(_taken.Count - 1);
            }

            _cluster.Settle();
        }

        // This one also covers the writes that were acknowledged during the last.
        _cluster.Settle();
    }

    private bool Take(HistoryStep step) => step switch
    {
        HistoryStep.Grow => _routine.Add(),
        HistoryStep.Introduce => _routine.Introduce(),
        HistoryStep.AddLearner => _routine.Add(isLearner: true),
        HistoryStep.AddArbiter => _routine.Add(isArbiter: true),
        HistoryStep.Promote => _routine.Promote(),
        HistoryStep.Shrink => _routine.Shrink(),
        HistoryStep.ChangeUrl => _routine.ChangeUrl(),
        HistoryStep.ChangeFlags => _routine.ChangeFlags(),
        HistoryStep.RestartAll => _routine.RestartAll(),
        HistoryStep.Leave => _routine.Leave(),
        HistoryStep.BringBack => _routine.BringBack(),
        HistoryStep.EmptyDisk => _disks.Empty(),
        HistoryStep.LoseFiles => _disks.LoseFiles(),
        HistoryStep.StartWithoutVolume => _disks.StartWithoutVolume(),
        HistoryStep.SetDiskBack => _disks.SetBack(),
        HistoryStep.SetMostDisksBack => _disks.SetMostBack(),
        HistoryStep.EmptyMostDisks => _disks.EmptyMost(),
        HistoryStep.Restore => _rescue.Restore(),
        HistoryStep.RestoreFounder => _rescue.RestoreFounder(),
        HistoryStep.Exchange => _neighbours.Exchange(),
        HistoryStep.Drill => _neighbours.Drill(),
        HistoryStep.Refound => _neighbours.Refound(),
        _ => _rescue.Force(),
    };

    private void PlanCrash()
    {
        if (_stage.OneIn(2))
        {
            _stage.World.After(_stage.Random.Below(CrashMicrosecondsMax), "a crash", () =>
            {
                int count = _stage.OneIn(5) ? _stage.Machines.Count : 1;
                _stage.Shuffle(_stage.Machines)[..count].ForEach(machine => machine.Crash(_stage.OneIn(2)));
            });
        }
    }
}
