using System.Diagnostics.Metrics;
using Keelson.Simulation.Disk;
using Keelson.Simulation.OneNode;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Startup;

namespace Keelson.Simulation.Histories;

/// <summary>Puts the production parts of a member together as a server does, but without a client port.</summary>
internal sealed class RunningMember(HistoryStage stage, HistoryMachine machine, SimulatedProcess process)
    : IAsyncDisposable
{
    private readonly Meter _meter = new(nameof(RunningMember));
    private readonly LoopSignal _ended = new(process);
    private Deadline? _stopping;
    private MemberRun? _run;
    private ClusterMember? _cluster;
    private MemberEngine? _engine;

    public SimulatedProcess Process => process;

    public ClusterMember Cluster => _cluster!;

    public MemberEngine Engine => _engine!;

    public ulong Generation => Cluster.Start.Origin.Generation.Id;

    /// <summary>Why the member cannot go on; null while it can.</summary>
    public Exception? End { get; private set; }

    /// <summary>Returns when the member works in its cluster. Closes everything if it throws.</summary>
    public async Task<RunningMember> OpenAsync(StoreServerOptions flags, LostLogException? loss, CancellationToken stop)
    {
        _stopping = new Deadline(Timeout.InfiniteTimeSpan, process, stop);
        var directory = new SimulatedDirectory(machine.Volume, process, stage.Canary);
        var platform = new MemberPlatform(new SimulatedLinks(stage, machine, process), directory, machine.Log)
        {
            Time = process,
            Random = machine.Random,
        };
        try
        {
            var force = new ForceNote(platform, directory.Path);
            flags = force.Apply(flags);
            MemberStart start = await new MemberStartup(flags, platform, directory).RunAsync(loss, _stopping.Token);
            if (start.IsForced && stage.Canary == HistoryCanary.ForceKeepsTheGeneration)
            {
                Generation kept = start.Origin.Generation with { Id = start.ForcedFrom[0].Id };
                start = start with { Origin = start.Origin with { Generation = kept } };
                directory.Use(disk => IdentityFile.Write(disk, start.Origin));
            }

            _cluster = new ClusterMember(flags, start, platform, _meter);
            _run = new MemberRun(flags, platform, _cluster, directory.Path) { Ended = EndWith };
            _engine = new MemberEngine(CreateOptions(start, directory));
            await _run.JoinAsync(_engine, _stopping.Token);
            stop.ThrowIfCancellationRequested();
            force.Complete();
            return this;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    public Task WaitForEndAsync() => _ended.WaitAsync(Timeout.InfiniteTimeSpan, _stopping!.Token);

    public async ValueTask DisposeAsync()
    {
        using Meter meter = _meter;
        using Deadline? stopping = _stopping;
        await using ClusterMember? cluster = _cluster;
        await using MemberEngine? engine = _engine;
        stopping?.Cancel();
        if (_run is not null)
        {
            await _run.StopAsync();
        }
    }

    private MemberEngineOptions CreateOptions(MemberStart start, SimulatedDirectory directory) => new()
    {
        Store = new StoreOptions
        {
            LogSegmentBytes = machine.Settings.LogSegmentBytes,
            RequestBytesMax = NodeSettings.BatchBytesMax,
            TailBytesMax = machine.Settings.TailBytes,
            TreeCacheBytesMax = machine.Settings.TailBytes,
            Tuning = machine.Settings.Tuning.ForRealTime(),
            Failed = failure =>
            {
                EndWith(failure);
                _run!.Fail(failure);
            },
        },
        Replica = Cluster.Replication with { Outvoted = index => stage.Tell($"{machine} is outvoted at {index}") },
        Open = OpenDirectory,
        Send = Cluster.Send,
        Repair = new RepairOptions { ListOthers = () => start.Memory!.Members },
        KeepOutvoted = disk => directory.KeepCopy(disk, "it was outvoted"),
        Clock = machine.Clock,
        Time = process,
        Run = process.RunAsync,
    };

    private EngineDependencies OpenDirectory()
    {
        var disk = new TimedDisk(machine.Volume.Disk, machine.Device);
        var watched = new WatchedDisk(disk, new DiskCalls(machine.Clock));
        return new EngineDependencies(watched, machine.Clock, machine.Random)
        {
            Threads = process.Own(new SimulatedThreads(process.Machine, disk, new LogRecorder(stage.World))),
        };
    }

    private void EndWith(Exception cause)
    {
        End ??= cause;
        _ended.Set();
    }
}
