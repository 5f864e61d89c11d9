using System.Diagnostics;
using Keelson.Bench.Load.Driving;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Load.Servers;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Commands;

/// <summary>Fills a cluster with random keys, and measures it at some sizes. CPU is that of all members.</summary>
internal sealed class GrowingStore(ClusterProcess cluster, Values values)
{
    /// <summary>So many puts include several checkpoints.</summary>
    private const int StepKeysMax = 500_000;

    private const int WatchesMax = 100_000;
    private const int WatchStreams = 100;
    private static readonly Shape LoadShape = new(4, 64);
    private static readonly Shape Alone = new(1, 1);
    private static readonly TimeSpan Patience = TimeSpan.FromHours(1);
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(100);

    private long _memoryBytesMax;
    private long _diskBytesMax;
    private int _overwrites;

    public int Count { get; private set; }

    private Target Leader => cluster.Target(Route.Leader);

    public void MeasureAt(int size)
    {
        int step = Math.Min(StepKeysMax, (size - Count + 1) / 2);
        Load(size - step);
        ProcessSample before = Sample();
        Complete(new PutWorkload(Keys(size), KeyOrder.Ascending, Count), values.Shape, step);
        Count = size;
        AddCost("put", before, step);
        MeasureReads();

        before = Sample();
        for (int round = 0; round < values.Rounds; round++)
        {
            // The second field asks the server to answer only when it has removed the old versions.
            Call(RpcMethod.Compact, EtcdRequest.Number(Overwrite(step), second: 1));
            Screen.Progress(
                $"  round {round + 1}: at most {_memoryBytesMax / 1e6:N0} MB of memory and "
                + $"{_diskBytesMax / 1e6:N0} MB of disk so far");
        }

        AddCost("overwrite and compaction", before, (long)step * values.Rounds);
        Add("backup, s", Call(RpcMethod.Snapshot, []).TotalSeconds);
        MeasureRecovery(step);
        Session.Verify(Leader, Keys(Count));
        Add("most memory of a member, MB", _memoryBytesMax / 1e6);
        Add("most disk of a member, MB", _diskBytesMax / 1e6);
        MeasureControl();
    }

    /// <summary>The same keys without what their loading has left in memory: see <see cref="Control"/>.</summary>
    private void MeasureControl()
    {
        cluster.Restart();
        Measure("get after a restart, CPU us", new GetWorkload(Keys(Count), serializable: false), values.Session);
        long memoryBytes = cluster.Members.Max(static member => member.Sample().AnonymousBytes);
        Add("memory of a member after a restart, MB", memoryBytes / 1e6);
    }

    private void Load(int size)
    {
        while (Count < size)
        {
            int next = Math.Min(size, Count + StepKeysMax);
            var load = new PutWorkload(Keys(next), KeyOrder.Ascending, Count);
            TimeSpan time = Complete(load, LoadShape, next - Count);
            Screen.Progress($"{cluster.Name} has {next:N0} keys, and took {(next - Count) / time.TotalSeconds:N0}/s");
            Count = next;
        }
    }

    private void MeasureReads()
    {
        Measure("get, CPU us", new GetWorkload(Keys(Count), serializable: false), values.Session);
        Measure("list 500, CPU us", new RandomPageWorkload(Keys(Count)), values.Session with { Shape = Alone });
        int streams = Math.Min(WatchStreams, Count);
        int watches = Math.Min(WatchesMax, Count - (Count % streams));
        // The window opens at the first event, however long it takes to create the watches.
        Measure(
            $"put to one of {watches:N0} watches, CPU us",
            new WatchWorkload(Keys(watches), streams) { WatchesEachKey = true },
            values.Session with { WarmUpSeconds = Patience.TotalSeconds, WarmUpOperations = 1 });
    }

    private void Measure(string name, IWorkload workload, SessionOptions options)
    {
        Measurement round = Session.Measure(Leader, workload, options, NotePeaks);
        values.Results.Warnings.UnionWith(round.FindWarnings());
        Add(name, round.CpuMicrosPerOperation);
    }

    private void MeasureRecovery(int missed)
    {
        bool isAlone = cluster.Members.Count == 1;
        ServerProcess member = isAlone ? cluster.Members[0] : cluster.FindFollowers()[0];
        // The member has a log to replay only if it is killed right after writes.
        Overwrite((missed / 4) + 1);
        member.Kill();
        Add("start after a kill, s", member.Start().TotalSeconds);
        if (isAlone)
        {
            return;
        }

        member.Kill();
        Overwrite(missed);
        Add($"catch up on {missed:N0} puts, s", member.CatchUp(cluster.FindLeader(), Patience).TotalSeconds);
        // Only Keelson has these files, and replaces them by itself.
        if (TreeFiles().Length > 0)
        {
            member.Kill();
            Array.ForEach(TreeFiles(), File.Delete);
            Add("repair, s", member.CatchUp(cluster.FindLeader(), Patience).TotalSeconds);
        }

        string[] TreeFiles() => Directory.GetFiles(member.Folder, "tree-*", SearchOption.AllDirectories);
    }

    /// <summary>Returns the revision after the puts.</summary>
    private long Overwrite(int puts)
    {
        var workload = new PutWorkload(Keys(Count), KeyOrder.Random, ++_overwrites);
        Complete(workload, values.Shape, puts);
        return workload.LastRevision;
    }

    private TimeSpan Call(RpcMethod method, byte[] request) => Complete(new SingleCall(method, request), Alone, 1);

    private TimeSpan Complete(IWorkload workload, Shape shape, long calls)
    {
        DriverOptions options = new() { Target = Leader, Shape = shape, Calls = calls, DrainTime = Patience };
        using Driver driver = new(options, workload);
        long began = Stopwatch.GetTimestamp();
        driver.Start();
        while (driver.IsRunning)
        {
            NotePeaks();
            Thread.Sleep(SampleInterval);
        }

        driver.Join();
        return Stopwatch.GetElapsedTime(began);
    }

    private void NotePeaks()
    {
        foreach (ServerProcess member in cluster.Members.Where(static member => member.IsRunning))
        {
            _memoryBytesMax = Math.Max(_memoryBytesMax, member.Sample().AnonymousBytes);
            _diskBytesMax = Math.Max(_diskBytesMax, member.DiskBytes());
        }
    }

    private void AddCost(string name, ProcessSample before, long puts)
    {
        ProcessSample after = Sample();
        double dataBytes = puts * (values.KeyBytes + values.ValueBytes) * cluster.Members.Count;
        Add($"{name}, CPU us", (after.CpuSeconds - before.CpuSeconds) * 1e6 / puts);
        Add($"{name}, bytes written per byte", (after.WrittenBytes - before.WrittenBytes) / dataBytes);
    }

    private void Add(string name, double value)
    {
        Screen.Progress($"  {name}: {Screen.Number(value)}");
        values.Results.Sizes.Add(new SizeFigure(cluster.Name, Count, name, value));
    }

    private ProcessSample Sample() => ProcessSample.Sum([.. cluster.Members.Select(static member => member.Sample())]);

    private KeySpace Keys(int count) => new(values.KeyBytes, values.ValueBytes, count) { IsScattered = true };
}
