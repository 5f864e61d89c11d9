using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Disks;

/// <summary>
/// Measures what each fault of a disk costs a cluster with much data, at a follower and at the leader. The faults hit
/// the same data in Keelson and in etcd.
/// </summary>
internal sealed class DiskBench(ChaosOptions options, int mebibytes, Action<string> report)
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

    private readonly RunClock _clock = new(report);
    private readonly Ballast _ballast = new(mebibytes);

    /// <summary>Describes a lost write, or a repair that failed; null if there is none.</summary>
    public async Task<string?> RunAsync(CancellationToken stopping)
    {
        if (!MachineDisk.IsSupported)
        {
            throw new MemberEndedException("disks of the members' own need root, loop devices and mkfs.ext4");
        }

        using Cluster cluster = await Cluster.StartAsync(options with { HasDisks = true });
        _clock.Log($"writing {mebibytes} MiB to {string.Join(' ', options.Server)}");
        await _ballast.WriteAsync(await cluster.FindAsync(isLeader: true), stopping);
        var trials = from each in Cases
                     where options.Faults.Contains(each.Fault.Kind)
                     from isLeader in (bool[])[false, true]
                     select (each, isLeader);
        foreach (var (each, isLeader) in trials)
        {
            stopping.ThrowIfCancellationRequested();
            Member member = await cluster.FindAsync(isLeader);
            var recorder = new Recorder();
            DiskOutcome outcome = await MeasureAsync(cluster, member, recorder, each, stopping);
            _clock.Log($"{each.Name}, {(isLeader ? "leader" : "follower")}: {outcome}");
            if (outcome.Failure is not null && RandomDiskFaults.Repairs(options.Server))
            {
                return $"{each.Name}: {outcome.Failure}";
            }

            if (outcome.Failure is not null)
            {
                await ManualReplacement.RunAsync(cluster, member);
            }

            if (await FindLostAsync(member, recorder) is { } lost)
            {
                return $"{member.Plan.Name} does not have {lost}";
            }
        }

        _clock.Log("reading all data through each member");
        bool[] areWhole =
            await Task.WhenAll(cluster.Members.Select(each => _ballast.CheckAsync(each, isSample: false)));
        return areWhole.Contains(false) ? "a member does not serve all of the data" : null;
    }

    /// <summary>Reads each acknowledged put at its revision.</summary>
    private static async Task<Call?> FindLostAsync(Member member, Recorder recorder)
    {
        using var calls = new MemberCalls(member.Plan, hasStaleReads: false);
        foreach (Call call in recorder.Calls.Where(static call => call is { Succeeded: true, Request: Operation.Put }))
        {
            var put = (Operation.Put)call.Request;
            var read = new Operation.Range(put.Key, "") { Revision = call.Revision };
            OperationResult? result = await calls.CallAsync(read, Timeout) ?? await calls.CallAsync(read, Timeout);
            if (result?.KeyValues is not [var found] || found.Value != put.Value)
            {
                return call;
            }
        }

        return null;
    }

    private async Task<DiskOutcome> MeasureAsync(
        Cluster cluster, Member member, Recorder recorder, DiskCase measured, CancellationToken stopping)
    {
        MemberCalls[] all = [.. cluster.Members.Select(static each => new MemberCalls(each.Plan, false))];
        using var ended = new CancellationTokenSource();
        Task load = Task.WhenAll(Enumerable.Range(0, options.Clients)
            .Select(number => new TrafficClient(number, all, recorder, options.Seed + number).RunAsync(ended.Token)));
        try
        {
            string recent = $"{Guid.NewGuid():N}";
            await all[0].CallAsync(new Operation.Put("recent", recent), Timeout);
            await Task.Delay(RunUp, stopping);
            DiskFault fault = measured.Fault;
            if (measured.IsInLog is { } inLog)
            {
                string text = inLog ? recent : _ballast.MarkNext();
                fault = fault with { Places = StoredText.Find(member.DataFolder, text, inLog) };
            }

            return await new DiskTrial(cluster, member, recorder, stopping)
                .RunAsync(fault, _ => _ballast.CheckAsync(member, isSample: true));
        }
        finally
        {
            await ended.CancelAsync();
            await load;
            Array.ForEach(all, static calls => calls.Dispose());
        }
    }

    /// <param name="IsInLog">Whether a recent write in the log is hit, or an old value; null if no file is.</param>
    private sealed record DiskCase(string Name, DiskFault Fault, bool? IsInLog = null);
}
