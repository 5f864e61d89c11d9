using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Disks;

/// <summary>One kind of disk fault, in any of a member's files.</summary>
/// <param name="isVaried">Whether lengths are random. Stalls then last longer, to outlast a server's timers.</param>
internal sealed class RandomDiskFaults(Cluster cluster, FaultKind kind, bool isVaried)
{
    public const string Scrubbing = $"{ScrubFlag}=1s";

    private const string ScrubFlag = "--scrub-interval";
    private const int DelayFactor = 4;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly string[] FilePatterns = ["tree-*", "history-*", "root-*", "log-*", "*"];

    public FaultRecipe Recipe => new($"{kind}", RunAsync) { PrepareAsync = CreateCheckpointsAsync };

    /// <summary>Whether a server is meant to repair itself.</summary>
    public static bool Repairs(ServerKind server) => server.Ask("--help").Contains(ScrubFlag, StringComparison.Ordinal);

    /// <summary>Of two scrubs that end from now on, the second has begun after the damage.</summary>
    private static async Task<bool> AwaitScrubAsync(Member member, CancellationToken patience)
    {
        HashSet<double> ends = [];
        while (!patience.IsCancellationRequested && await member.IsReadyAsync()
            && await member.Calls.ReadMetricAsync("keelson_disk_last_scrub_timestamp_seconds") is { } end)
        {
            if (ends.Add(end) && ends.Count > 2)
            {
                return true;
            }

            await Task.Delay(PollInterval, CancellationToken.None);
        }

        return false;
    }

    private async Task<string> RunAsync(Strike strike, CancellationToken stopping)
    {
        Member member = cluster.Members[strike.Members[0]];
        DiskFault fault = Draw(member, strike);
        DiskOutcome outcome = await new DiskTrial(member, stopping).RunAsync(
            fault, async patience => FaultPlan.Delays.Contains(kind) || await AwaitScrubAsync(member, patience));
        return outcome.Failure is null
            ? $"{fault}: {outcome}"
            : throw new MemberEndedException($"after {fault} at {member.Plan.Name}: {outcome}");
    }

    /// <summary>With this little data, a member may have nothing but its log until it is stopped in order.</summary>
    private async Task CreateCheckpointsAsync()
    {
        await DiskTrial.ForgetRepairsAsync(cluster);
        foreach (Member member in FaultPlan.Damage.Contains(kind) ? cluster.Members : [])
        {
            if (Directory.GetFiles(member.DataFolder, "tree-*").Length == 0)
            {
                await member.Process.StopAsync();
                member.Process.Start();
                await cluster.WaitUntilReadyAsync();
            }
        }
    }

    private DiskFault Draw(Member member, Strike strike)
    {
        if (FaultPlan.Delays.Contains(kind))
        {
            return new DiskFault(kind) { Length = strike.Length * (isVaried ? DelayFactor : 1) };
        }

        return kind == FaultKind.LostDisk
            ? new DiskFault(kind) { IsDown = true }
            : new DiskFault(kind) { IsDown = strike.Random.Next(2) == 0, Places = [DrawPlace(member, strike.Random)] };
    }

    /// <summary>Prefers the beginning of a file, since the rest of a log segment may not be in use yet.</summary>
    private static (string File, long Offset) DrawPlace(Member member, Random random)
    {
        string pattern = FilePatterns[random.Next(FilePatterns.Length)];
        FileInfo[] files =
        [
            .. new DirectoryInfo(member.DataFolder).EnumerateFiles(pattern)
                .Where(static file => file is { Exists: true, Length: > 0 })
                .Where(static file => !file.Name.StartsWith("damaged-", StringComparison.Ordinal))
                .OrderBy(static file => file.Name, StringComparer.Ordinal),
        ];
        if (files.Length == 0)
        {
            return DrawPlace(member, random);
        }

        FileInfo chosen = files[(int)(random.NextDouble() * files.Length)];
        return (chosen.FullName, (long)(Math.Pow(random.NextDouble(), 2) * chosen.Length));
    }
}
