using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.SnapshotFiles;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Startup;

namespace Keelson.Simulation.Histories;

/// <summary>Steps that begin a generation. Each returns false if it does not fit the cluster.</summary>
internal sealed class RescueSteps(HistoryStage stage, OperatedCluster cluster, RoutineSteps routine)
{
    private const string BackupName = "backup.db";
    private const int DayMilliseconds = 24 * 60 * 60 * 1000;

    private (SimulatedDisk Disk, HashSet<string> Keys)? _backup;
    private bool _hasForgotten;
    private bool _hasForced;

    /// <summary>
    /// Most steps leave the last backup as it is, so it is old when it is restored, or is restored twice.
    /// </summary>
    public void TakeBackup()
    {
        if ((_backup is not null && !stage.OneIn(4)) || cluster.Leader is not { } member)
        {
            return;
        }

        using BackupStream backup = member.Engine.Engine.Snapshots.Begin(member.Cluster.Roster.ToBackupMembers());
        var disk = new SimulatedDisk(stage.Random);
        using IDiskFile file = disk.Open(BackupName, DiskOpenMode.New);
        var piece = new byte[64 << 10];
        while (backup.Read(piece) is > 0 and var length)
        {
            file.Write(file.Length, piece.AsSpan(0, length));
        }

        _backup = (disk, HistoryWrites.ReadKeys(member));
        _hasForgotten = false;
    }

    /// <summary>
    /// Restores machines one by one, as in etcd's guide. Some are not listed, and some are forgotten.
    /// </summary>
    public bool Restore()
    {
        if (_backup is not var (backup, keys))
        {
            return false;
        }

        cluster.Stop(cluster.Running);
        if (stage.OneIn(4))
        {
            stage.Shuffle(cluster.Members)[(1 + stage.Random.Below(cluster.Members.Count))..].ForEach(cluster.Dismiss);
        }

        List<HistoryMachine> listed = stage.Shuffle(cluster.Members);
        int forgotten = stage.Random.Below((listed.Count + 1) / 2);
        string token = stage.OneIn(4) ? $"token-{stage.World.Now}" : listed[0].Flags.InitialClusterToken;
        cluster.Learners.Clear();
        cluster.Stale.Clear();
        cluster.Stale.UnionWith(listed[..forgotten]);

        // A machine that missed an earlier restore of this backup cannot tell the two apart while others are silent.
        cluster.Start(listed[..forgotten].Where(_ => !_hasForgotten && stage.OneIn(2)));
        _hasForgotten |= forgotten > 0;
        foreach (HistoryMachine machine in listed[forgotten..])
        {
            stage.Wait(HistoryStage.Second / 2);
            Restore(machine, backup, cluster.InitialCluster, token);
            cluster.Start(machine);
        }

        cluster.AwaitGeneration(keys);
        return true;
    }

    /// <summary>
    /// Restores the only founder of a cluster that has grown, alone and on any clock. The old majority returns, and
    /// must stop for the generation that continues it.
    /// </summary>
    public bool RestoreFounder()
    {
        HistoryMachine founder = cluster.Members[0];
        string list = $"{founder}={founder.Url}";
        List<HistoryMachine> others = cluster.Running.FindAll(machine => machine != founder);
        if (others.Count < 2 || founder.Serving?.Cluster.Identity.Cluster
            != NodeIdentity.Of(founder.Flags with { InitialCluster = list }).Cluster)
        {
            return false;
        }

        _backup = null;
        stage.Await(() =>
        {
            TakeBackup();
            return _backup is null ? "nobody leads" : null;
        });
        cluster.Stop(cluster.Running);
        cluster.Members.FindAll(machine => machine != founder).ForEach(cluster.Dismiss);
        cluster.Learners.Clear();
        Restore(founder, _backup!.Value.Disk, list, founder.Flags.InitialClusterToken);
        cluster.Start(founder);
        cluster.AwaitGeneration(_backup.Value.Keys);
        // A successor that restarts beside the old majority cannot be told from a restore that was given up.
        stage.Wait(HistoryRun.CrashMicrosecondsMax);
        cluster.Settle();
        cluster.Start(others);
        stage.Await(() => others.Find(static each => each.Serving is not null || !each.Log.Says("is stale"))
            is { } old ? $"{old} does not stop for the restored cluster" : null);
        routine.SettleFormer();
        return true;
    }

    /// <summary>Restores the backup as a second cluster; false if there is none yet.</summary>
    public bool TryRestoreCopy(OperatedCluster copy, string token)
    {
        if (_backup is not var (backup, keys))
        {
            return false;
        }

        foreach (HistoryMachine machine in copy.Members)
        {
            Restore(machine, backup, copy.InitialCluster, token);
        }

        copy.Start(copy.Members);
        copy.AwaitGeneration(keys);
        return true;
    }

    public bool Force()
    {
        HistoryMachine survivor = stage.Pick(cluster.Running)!;
        if (survivor.Serving is not { } member)
        {
            return false;
        }

        HashSet<string> keys = HistoryWrites.ReadKeys(member);
        cluster.Settle();
        Force(survivor, keys);
        return true;
    }

    /// <summary>The others are down, or the operator only thinks so.</summary>
    /// <param name="keys">What the survivor is known to have.</param>
    public void Force(HistoryMachine survivor, HashSet<string> keys)
    {
        stage.Tell($"force {survivor}");
        // Beside the working cluster of an earlier forced start, the flag counts as left over.
        cluster.Stop(stage.OneIn(2) || _hasForced ? cluster.Running : [survivor]);
        _hasForced = true;
        cluster.Members.ForEach(static machine => machine.Log.Clear());
        List<HistoryMachine> former = cluster.Members.FindAll(machine => machine != survivor);
        former.ForEach(cluster.Dismiss);
        cluster.Learners.Clear();
        NoteFile.Delete(survivor.Volume.Disk, ForceNote.FileName);
        survivor.Flags = survivor.Flags with { ForceNewCluster = true };
        cluster.Start(survivor);
        cluster.AwaitGeneration(keys);
        bool isFlagLeft = stage.OneIn(2);
        stage.Tell(isFlagLeft ? "the flag stays" : "the flag is removed");
        survivor.Flags = survivor.Flags with { ForceNewCluster = isFlagLeft };
        if (stage.OneIn(3))
        {
            stage.Tell("all machines boot together");
            cluster.Stop([.. former.Where(static machine => machine.IsEnabled), survivor]);
            cluster.Start([.. former, survivor]);
        }

        routine.SettleFormer();
        // With an emptied or restored directory, the member would refuse the flag.
        survivor.Flags = survivor.Flags with { ForceNewCluster = false };
    }

    private void Restore(HistoryMachine machine, SimulatedDisk backup, string list, string token)
    {
        stage.Tell($"restore {machine} with {token}");
        machine.Volume = machine.CreateVolume();
        var flags = machine.Flags with { InitialCluster = list, InitialClusterToken = token };
        // The machine's clock may be wrong during the restore.
        var clock = new SimulatedClock(stage.World);
        clock.JumpWall(stage.OneIn(2) ? 0 : stage.Random.Below(2 * DayMilliseconds) - DayMilliseconds);
        var time = new SimulatedProcess(new(stage.World, "restore", ScheduleSettings.Quiet), clock);
        SeededRandom random = stage.Canary == HistoryCanary.RestoreRepeatsAGeneration ? new(1) : machine.Random;
        RestoreOptions options =
            MemberRestore.Complete(new() { Tuning = machine.Settings.Tuning }, flags, time, random);
        using IDiskFile file = backup.Open(BackupName, DiskOpenMode.Existing);
        SnapshotRestore.BuildIn(machine.Volume.Disk, new SnapshotReader(file, BackupName), options, default);
        if (stage.OneIn(2))
        {
            machine.Flags = flags;
        }
    }
}
