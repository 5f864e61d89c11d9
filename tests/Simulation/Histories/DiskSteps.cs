using Keelson.Simulation.Disk;
using Keelson.StoreServer.Membership;

namespace Keelson.Simulation.Histories;

/// <summary>Steps that lose or set back disks. Each returns false if it does not fit the cluster.</summary>
internal sealed class DiskSteps(HistoryStage stage, OperatedCluster cluster, RescueSteps rescue)
{
    private const int Second = HistoryStage.Second;

    private readonly Dictionary<HistoryMachine, Volume> _snapshots = [];

    /// <summary>Deletes the files of a stopped machine whose names begin with the prefix.</summary>
    public static void Lose(HistoryStage stage, HistoryMachine machine, string prefix)
    {
        stage.Tell($"{machine} loses {prefix}");
        SimulatedDisk disk = machine.Volume.Disk;
        disk.List().Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).ToList().ForEach(disk.Delete);
        disk.Sync();
    }

    /// <summary>Takes snapshots of some volumes, for later steps.</summary>
    public void TakeSnapshots()
    {
        foreach (HistoryMachine machine in cluster.Running)
        {
            if (!_snapshots.ContainsKey(machine) || stage.OneIn(3))
            {
                _snapshots[machine] = machine.Volume.Copy(machine.Random);
            }
        }
    }

    public bool Empty()
    {
        if (cluster.PickDispensable() is not { } machine)
        {
            return false;
        }

        cluster.Stop(machine);
        machine.Volume = machine.CreateVolume();
        StartAmongOthers(machine);
        return true;
    }

    public bool LoseFiles()
    {
        if (cluster.PickDispensable() is not { } machine)
        {
            return false;
        }

        cluster.Stop(machine);
        string prefix = stage.Pick(["log-", "log-", "tree-", "root-", IdentityFile.FileName, DirectoryIds.FileName])!;
        Lose(stage, machine, prefix);
        StartAmongOthers(machine);
        return true;
    }

    public bool StartWithoutVolume()
    {
        if (cluster.PickDispensable() is not { } machine)
        {
            return false;
        }

        cluster.Stop(machine);
        Volume unmounted = machine.Volume;
        machine.Volume = machine.CreateVolume();
        StartAmongOthers(machine);
        stage.Wait(stage.Random.Below(10 * Second));
        cluster.Stop(machine);
        machine.Volume = unmounted;
        cluster.Start(machine);
        return true;
    }

    public bool SetBack()
    {
        if (cluster.PickDispensable() is not { } machine || !_snapshots.TryGetValue(machine, out Volume? snapshot))
        {
            return false;
        }

        // Nobody can know of a write that only this disk and a crashed leader had, so the others get them all first.
        cluster.Stop(machine);
        cluster.Settle();
        machine.Volume = snapshot.Copy(machine.Random);
        cluster.Stale.Add(machine);
        stage.Writes.SetBackMachine = machine;
        StartAmongOthers(machine);
        cluster.Settle();
        stage.Writes.SetBackMachine = null;
        return true;
    }

    /// <summary>
    /// The majority goes on from its snapshots, and the others return with the only copy of later writes.
    /// </summary>
    public bool SetMostBack()
    {
        if (SplitOffMajority() is not var (most, rest) || most[0].Serving is not { } member)
        {
            return false;
        }

        HashSet<string> keys = HistoryWrites.ReadKeys(member);
        cluster.Settle();
        List<Volume> snapshots = most.ConvertAll(static machine => machine.Volume.Copy(machine.Random));
        cluster.Settle();
        stage.Wait(Second + stage.Random.Below(3 * Second));
        cluster.Stop(cluster.Running);
        foreach ((HistoryMachine machine, Volume snapshot) in most.Zip(snapshots))
        {
            machine.Volume = snapshot;
        }

        stage.Writes.SetBack(cluster.Generation, keys);
        cluster.Start(most);
        if (stage.OneIn(2))
        {
            cluster.Settle();
            stage.Wait(stage.Random.Below(8 * Second));
        }

        cluster.Start(rest);
        return true;
    }

    /// <summary>
    /// The empty ones may found a cluster before a survivor responds. Then a survivor must be forced.
    /// </summary>
    public bool EmptyMost()
    {
        if (SplitOffMajority() is not var (most, rest) || rest[0].Serving is not { } survivor)
        {
            return false;
        }

        HashSet<string> keys = HistoryWrites.ReadKeys(survivor);
        cluster.Settle();
        cluster.Stop(cluster.Running);
        most.ForEach(static machine => machine.Volume = machine.CreateVolume());
        cluster.Start(most);
        stage.Wait(stage.Random.Below(10 * Second));
        cluster.Start(rest);
        stage.Await(() => most.Find(static each => each.Serving is not null || !each.Log.Says("--force-new-cluster"))
            is { } machine ? $"{machine} does not wait for a forced start" : null);
        rescue.Force(rest[0], keys);
        return true;
    }

    private (List<HistoryMachine> Most, List<HistoryMachine> Others)? SplitOffMajority()
    {
        List<HistoryMachine> voters = stage.Shuffle(cluster.Voters.Intersect(cluster.Running));
        int majority = (cluster.Voters.Count / 2) + 1;
        return voters.Count > majority
            ? (voters[..majority], [.. voters[majority..], .. cluster.Running.Except(voters)])
            : null;
    }

    /// <summary>Sometimes the others restart too, so that the machine meets silence, and then an election.</summary>
    private void StartAmongOthers(HistoryMachine machine)
    {
        List<HistoryMachine> others = stage.OneIn(3) ? cluster.Running : [];
        cluster.Stop(others);
        cluster.Start([machine, .. others]);
    }
}
