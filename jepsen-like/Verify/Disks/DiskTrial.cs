using System.Diagnostics;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Disks;

/// <summary>Causes a fault of one member's disk, and waits until that member is whole, or will not be.</summary>
/// <param name="stopping">Abandons the trial with an <see cref="OperationCanceledException"/>.</param>
internal sealed class DiskTrial(Member member, CancellationToken stopping)
{
    private const int ExitsMax = 3;

    /// <summary>A member of Keelson that has had this many repairs stays out at the next damage.</summary>
    private const int RepairsMax = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan SlowWrite = TimeSpan.FromMilliseconds(500);

    /// <summary>With the examination of a member that serves. A scrub takes minutes on a busy machine.</summary>
    private static readonly TimeSpan TrialMax = TimeSpan.FromMinutes(10);

    /// <summary>Gives the disks of members that have used up their repairs another chance.</summary>
    public static async Task ForgetRepairsAsync(Cluster cluster)
    {
        foreach (Member worn in cluster.Members)
        {
            if (await worn.Calls.ReadMetricAsync("keelson_disk_recent_repairs") >= RepairsMax)
            {
                await worn.Process.StopAsync();
                File.Delete(Path.Combine(worn.DataFolder, "repairs"));
                worn.Process.Start();
                await cluster.WaitUntilReadyAsync();
            }
        }
    }

    /// <param name="isWhole">
    /// Examines a member that is ready; false if it stops serving meanwhile. It throws an
    /// <see cref="InvalidDataException"/> for a wrong value.
    /// </param>
    public async Task<DiskOutcome> RunAsync(DiskFault fault, Func<CancellationToken, Task<bool>> isWhole)
    {
        await CauseAsync(fault);
        return await AwaitReturnAsync(isWhole);
    }

    private static void Damage(FaultKind kind, string path, long offset)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            if (kind == FaultKind.FlippedBit)
            {
                byte[] one = [0];
                RandomAccess.Read(file, one, offset);
                RandomAccess.Write(file, [(byte)(one[0] ^ 1)], offset);
            }
            else if (kind == FaultKind.TruncatedFile)
            {
                RandomAccess.SetLength(file, offset);
            }
            else
            {
                File.Delete(path);
            }
        }
        catch (FileNotFoundException)
        {
            // The member has removed the file since it was chosen, so the damage would have had no effect.
        }
    }

    private async Task CauseAsync(DiskFault fault)
    {
        if (fault.IsDown)
        {
            member.Process.Kill();
        }

        foreach ((string file, long offset) in fault.Places)
        {
            Damage(fault.Kind, file, offset);
        }

        if (fault.Kind == FaultKind.LostDisk)
        {
            Directory.Delete(member.DataFolder, recursive: true);
        }

        for (var time = Stopwatch.StartNew(); time.Elapsed < fault.Length;)
        {
            await member.Disk!.StallAsync(fault.Kind == FaultKind.SlowDisk ? SlowWrite : fault.Length);
        }

        if (fault.IsDown)
        {
            member.Process.Start();
        }
    }

    private async Task<DiskOutcome> AwaitReturnAsync(Func<CancellationToken, Task<bool>> isWhole)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        patience.CancelAfter(TrialMax);
        var time = Stopwatch.StartNew();
        int exits = 0;
        TimeSpan examined = default;
        while (!patience.IsCancellationRequested && time.Elapsed - examined < Patience)
        {
            try
            {
                bool isReady = await member.IsReadyAsync();
                TimeSpan away = time.Elapsed;
                if (isReady && await isWhole(patience.Token))
                {
                    return new DiskOutcome(away, exits, Failure: null);
                }

                examined += time.Elapsed - away;
            }
            catch (MemberEndedException) when (exits < ExitsMax)
            {
                exits++;
                member.Process.Start();
            }
            catch (Exception exception) when (exception is MemberEndedException or InvalidDataException)
            {
                return new DiskOutcome(time.Elapsed, exits, exception.Message);
            }

            await Task.Delay(PollInterval);
        }

        stopping.ThrowIfCancellationRequested();
        return new DiskOutcome(time.Elapsed, exits, $"it is not healthy after {time.Elapsed.TotalSeconds:F0} s");
    }
}
