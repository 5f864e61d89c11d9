using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Disks;

/// <summary>The disk faults of a run: one at a time, at the leader or a follower, in any of its files.</summary>
internal sealed class RandomDiskFaults(ChaosOptions options, Cluster cluster, Recorder recorder, RunClock clock)
{
    private const string ScrubFlag = "--scrub-interval";
    private const int DelaySecondsMax = 15;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan NotablePause = TimeSpan.FromSeconds(1);
    private static readonly string[] FilePatterns = ["tree-*", "history-*", "root-*", "log-*", "*"];

    private readonly Random _random = new(options.Seed);
    private readonly List<(FaultKind Kind, DiskOutcome Outcome)> _outcomes = [];

    /// <summary>Leaves out the disk faults that cannot be had, and sets up the members for the others.</summary>
    public static ChaosOptions Prepare(ChaosOptions options, RunClock clock)
    {
        IEnumerable<FaultKind> kinds = options.Faults;
        bool hasSpare = options.Members >= 3;
        if (kinds.Any(FaultPlan.Damage.Contains)
            && !(hasSpare && Repairs(options.Server) && (options.OtherServer is not { } other || Repairs(other))))
        {
            clock.Log("no file is damaged: that needs three members that repair themselves");
            kinds = kinds.Except(FaultPlan.Damage);
        }

        if (kinds.Any(FaultPlan.Delays.Contains) && !(hasSpare && MachineDisk.IsSupported))
        {
            clock.Log("no disk stalls: that needs three members, root, loop devices and mkfs.ext4");
            kinds = kinds.Except(FaultPlan.Delays);
        }

        return options with
        {
            Faults = [.. kinds],
            HasDisks = kinds.Any(FaultPlan.Delays.Contains),
            Flags = kinds.Any(FaultPlan.Damage.Contains) ? [$"{ScrubFlag}=1s"] : [],
        };
    }

    /// <summary>
    /// Causes each kind once, while there is time. Describes the first that a member did not survive.
    /// </summary>
    public async Task<string?> RunRoundAsync(CancellationToken over, CancellationToken stopping)
    {
        FaultKind[] kinds = [.. options.Faults.Intersect([.. FaultPlan.Damage, .. FaultPlan.Delays])];
        _random.Shuffle(kinds);
        foreach (FaultKind kind in kinds.TakeWhile(_ => !over.IsCancellationRequested))
        {
            await CreateCheckpointsAsync();
            bool isLeader = _random.Next(2) == 0;
            Member member = await cluster.FindAsync(isLeader);
            DiskFault fault = Draw(kind, member);
            clock.Log($"{fault} at the {(isLeader ? "leader" : "follower")} {member.Plan.Name}");
            TimeSpan pausedBefore = GC.GetTotalPauseDuration();
            DiskOutcome outcome = await new DiskTrial(cluster, member, recorder, stopping).RunAsync(
                fault, async patience => FaultPlan.Delays.Contains(kind) || await AwaitScrubAsync(member, patience));
            clock.Log($"  {outcome}");
            TimeSpan paused = GC.GetTotalPauseDuration() - pausedBefore;
            if (outcome.Pause > NotablePause && paused > NotablePause)
            {
                clock.Log($"  meanwhile the clients' own garbage collector paused them for {paused.TotalSeconds:F1} s");
            }

            _outcomes.Add((kind, outcome));
            if (outcome.Failure is not null)
            {
                return $"after {fault} at {member.Plan.Name}: {outcome.Failure}";
            }
        }

        return null;
    }

    public void LogSummary()
    {
        foreach (var kind in _outcomes.GroupBy(static each => each.Kind, static each => each.Outcome))
        {
            var worst = new DiskOutcome(
                kind.Max(each => each.Pause), kind.Max(each => each.Away), kind.Max(each => each.Exits), null);
            clock.Log($"{kind.Key}, the worst of {kind.Count()}: {worst}");
        }
    }

    /// <summary>Whether a server is meant to repair itself.</summary>
    public static bool Repairs(IReadOnlyList<string> server) =>
        Tool.ReadOutput(server[0], [.. server.Skip(1), "--help"]).Contains(ScrubFlag, StringComparison.Ordinal);

    /// <summary>Of two scrubs that end from now on, the second has begun after the damage.</summary>
    private static async Task<bool> AwaitScrubAsync(Member member, CancellationToken patience)
    {
        HashSet<double> ends = [];
        while (!patience.IsCancellationRequested && await member.IsReadyAsync()
            && await member.ReadMetricAsync("keelson_disk_last_scrub_timestamp_seconds") is { } end)
        {
            if (ends.Add(end) && ends.Count > 2)
            {
                return true;
            }

            await Task.Delay(PollInterval, CancellationToken.None);
        }

        return false;
    }

    /// <summary>With this little data, a member may have nothing but its log until it is stopped in order.</summary>
    private async Task CreateCheckpointsAsync()
    {
        foreach (Member member in options.Faults.Any(FaultPlan.Damage.Contains) ? cluster.Members : [])
        {
            await cluster.WaitUntilReadyAsync();
            if (Directory.GetFiles(member.DataFolder, "tree-*").Length == 0)
            {
                await member.Process.StopAsync();
                member.Process.Start();
            }
        }
    }

    private DiskFault Draw(FaultKind kind, Member member)
    {
        if (FaultPlan.Delays.Contains(kind))
        {
            return new DiskFault(kind) { Length = TimeSpan.FromSeconds(_random.Next(1, DelaySecondsMax + 1)) };
        }

        return kind == FaultKind.LostDisk
            ? new DiskFault(kind) { IsDown = true }
            : new DiskFault(kind) { IsDown = _random.Next(2) == 0, Places = [DrawPlace(member)] };
    }

    /// <summary>Prefers the beginning of a file, since the rest of a log segment may not be in use yet.</summary>
    private (string File, long Offset) DrawPlace(Member member)
    {
        string pattern = FilePatterns[_random.Next(FilePatterns.Length)];
        FileInfo[] files =
        [
            .. new DirectoryInfo(member.DataFolder).EnumerateFiles(pattern)
                .Where(static file => file is { Exists: true, Length: > 0 })
                .Where(static file => !file.Name.StartsWith("damaged-", StringComparison.Ordinal))
                .OrderBy(static file => file.Name, StringComparer.Ordinal),
        ];
        if (files.Length == 0)
        {
            return DrawPlace(member);
        }

        FileInfo chosen = files[(int)(_random.NextDouble() * files.Length)];
        return (chosen.FullName, (long)(Math.Pow(_random.NextDouble(), 2) * chosen.Length));
    }
}
