using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Disks;

/// <summary>
/// Measures what each fault of a disk costs a cluster with much data, at a follower and at the leader. The faults hit
/// the same data in Keelson and in etcd.
/// </summary>
internal sealed class DiskBench(Cluster cluster, ChaosOptions options, bool repairs)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(15);

    /// <summary>The clients write for this long before each fault.</summary>
    private static readonly TimeSpan RunUp = TimeSpan.FromSeconds(1);

    private static readonly DiskCase[] Cases =
    [
        new("a bit of a value flips", new(FaultKind.FlippedBit), IsInLog: false),
        new("a data file is truncated", new(FaultKind.TruncatedFile), IsInLog: false),
        new("a data file is deleted", new(FaultKind.DeletedFile) { IsDown = true }, IsInLog: false),
        new("a bit of the log flips", new(FaultKind.FlippedBit) { IsDown = true }, IsInLog: true),
        new("the log is truncated", new(FaultKind.TruncatedFile) { IsDown = true }, IsInLog: true),
        new("the newest log file is deleted", new(FaultKind.DeletedFile) { IsDown = true }, IsInLog: true),
        new("the disk is lost", new(FaultKind.LostDisk) { IsDown = true }),
        new("the disk stalls", new(FaultKind.StalledDisk) { Length = Delay }),
        new("the disk is slow", new(FaultKind.SlowDisk) { Length = Delay }),
    ];

    private readonly Ballast _ballast = new(options.DataMebibytes);
    private readonly List<string> _replaced = [];

    public Task FillAsync(CancellationToken stopping)
    {
        Console.WriteLine($"writing {options.DataMebibytes} MiB");
        return _ballast.WriteAsync(cluster.Members[0], stopping);
    }

    public IEnumerable<FaultRecipe> ListFaults() => Cases.Where(each => options.Faults.Contains(each.Fault.Kind))
        .Select(each => new FaultRecipe(each.Name, (strike, stopping) => RunAsync(each, strike, stopping))
        {
            PrepareAsync = () => DiskTrial.ForgetRepairsAsync(cluster),
        });

    public async Task ReadAllAsync()
    {
        bool[] areWhole =
            await Task.WhenAll(cluster.Members.Select(each => _ballast.CheckAsync(each, isSample: false)));
        if (areWhole.Contains(false))
        {
            throw new TimeoutException("a member does not serve all of the data");
        }

        if (_replaced.Count > 0)
        {
            throw new MemberEndedException(string.Join('\n', _replaced));
        }
    }

    private async Task<string> RunAsync(DiskCase measured, Strike strike, CancellationToken stopping)
    {
        Member member = cluster.Members[strike.Members[0]];
        DiskFault fault = measured.Fault;
        if (measured.IsInLog is { } inLog)
        {
            using MemberCalls calls = Ballast.Connect(member);
            string recent = $"{Guid.NewGuid():N}";
            await calls.RequireAsync(new Operation.Put("recent", recent), Timeout);
            await Task.Delay(RunUp, stopping);
            string text = inLog ? recent : _ballast.MarkNext();
            fault = fault with { Places = StoredText.Find(member.DataFolder, text, inLog) };
        }

        DiskOutcome outcome =
            await new DiskTrial(member, stopping).RunAsync(fault, _ => _ballast.CheckAsync(member, isSample: true));
        if (outcome.Failure is null)
        {
            return $"{outcome}";
        }

        if (repairs)
        {
            throw new MemberEndedException(outcome.Failure);
        }

        // The run goes on to the other faults, and reports this one at its end.
        _replaced.Add($"after {measured.Name}, {member.Plan.Name} had to be replaced: {outcome}");
        member.Process.Dispose();
        await ManualReplacement.RunAsync(cluster, member, stopping);
        return $"had to be replaced: {outcome}";
    }

    /// <param name="IsInLog">Whether a recent write in the log is hit, or an old value; null if no file is.</param>
    private sealed record DiskCase(string Name, DiskFault Fault, bool? IsInLog = null);
}
