using Keelson.Simulation.Disk;
using Keelson.Simulation.OneNode;
using Keelson.Simulation.World;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Replication;
using Keelson.StoreServer.Startup;

namespace Keelson.Simulation.Histories;

/// <summary>A machine with flags and a volume, whose service manager starts the member again when it exits.</summary>
internal sealed class HistoryMachine
{
    private readonly HistoryStage _stage;
    private (SimulatedProcess Process, Deadline Stopping, Task Main)? _running;
    private RunningMember? _member;
    private WorldEvent? _nextStart;
    private int _addresses;

    public HistoryMachine(HistoryStage stage, string name)
    {
        _stage = stage;
        Random = stage.World.RandomOf($"machine {name}");
        NodeSettings drawn = NodeSettings.Draw(Random);
        Settings = drawn with { Tuning = drawn.Tuning with { MaintenanceInterval = TimeSpan.FromSeconds(1) } };
        Device = new SimulatedDevice(stage.World, name, DiskTiming.Good);
        Clock = new SimulatedClock(stage.World);
        Clock.JumpWall(Random.Below(500));
        Log = new MachineLog(stage, name);
        Volume = CreateVolume();
        Flags = new StoreServerOptions { Name = name, DataDirectory = SimulatedDirectory.FullPath, LearnersMax = 5 };
        MoveTo(CreateUrl());
    }

    public SeededRandom Random { get; }

    public NodeSettings Settings { get; }

    public SimulatedDevice Device { get; }

    public SimulatedClock Clock { get; }

    public MachineLog Log { get; }

    /// <summary>Changed only while the service is stopped.</summary>
    public Volume Volume { get; set; }

    /// <summary>The flags of the next start.</summary>
    public StoreServerOptions Flags { get; set; }

    public EndpointUrl Url => Flags.InitialAdvertisePeerUrls[0];

    public SimulatedListener? Listener { get; set; }

    /// <summary>Until then, no packet comes or goes.</summary>
    public long OfflineUntil { get; set; }

    /// <summary>Until then, its host name does not resolve.</summary>
    public long NamelessUntil { get; set; }

    public bool IsOnline => _stage.World.StepStart >= OfflineUntil;

    public bool HasName => _stage.World.StepStart >= NamelessUntil;

    /// <summary>Whether the service manager keeps the member running.</summary>
    public bool IsEnabled { get; private set; }

    public bool IsRunning => _running is not null;

    /// <summary>Whether the process is being killed or losing power, so that it may throw anything.</summary>
    public bool IsDying => _running?.Process.IsKilled != false || Volume.Disk.IsDead;

    /// <summary>Null unless clients are served.</summary>
    public RunningMember? Serving => _member is { End: null, Engine.IsServing: true } && !IsDying ? _member : null;

    public int Boots { get; private set; }

    public Volume CreateVolume() => new(new SimulatedDisk(Random));

    public EndpointUrl CreateUrl() => EndpointUrl.Parse($"http://{this}-{++_addresses}.invalid:2380", out _)!;

    public void MoveTo(EndpointUrl url) =>
        Flags = Flags with { InitialAdvertisePeerUrls = [url], ListenPeerUrls = [url] };

    public void Enable(long afterMicroseconds)
    {
        IsEnabled = true;
        OfflineUntil = Math.Min(OfflineUntil, _stage.World.Now + afterMicroseconds);
        Log.Clear();
        PlanStart(afterMicroseconds);
    }

    /// <summary>Asks the process to end, and starts no other.</summary>
    public void Disable()
    {
        IsEnabled = false;
        Volume.Disk.Faults = null;
        _nextStart?.Cancel();
        _running?.Process.Post(_running.Value.Stopping.Cancel);
    }

    public void Crash(bool losesPower)
    {
        if (IsRunning)
        {
            _stage.Tell(losesPower ? $"{this} loses power" : $"{this} is killed");
            EndProcess(losesPower);
        }
    }

    /// <summary>Cuts the power in one of the next calls that change the disk, and so in the middle of a step.</summary>
    public void CutPowerSoon(int calls) => Volume.Disk.Faults = call =>
    {
        if (call.Kind is DiskCallKind.Read or DiskCallKind.List or DiskCallKind.Open || IsDying || calls-- != 0)
        {
            return DiskFault.None;
        }

        _stage.Tell($"{this} loses power at {call}");
        Exit(_running!.Value.Process);
        return DiskFault.PowerCut;
    };

    public override string ToString() => Flags.Name;

    private void PlanStart(long microseconds) => _nextStart = _stage.World.After(microseconds, $"{this} starts", () =>
    {
        var threads = new SimulatedMachine(_stage.World, $"{this} {++Boots}", Settings.Schedule);
        var process = new SimulatedProcess(threads, Clock);
        var stopping = new Deadline(Timeout.InfiniteTimeSpan, process, CancellationToken.None);
        _running = (process, stopping, process.RunAsync(() => RunAsync(process, Flags, stopping.Token)));
    });

    private async Task RunAsync(SimulatedProcess process, StoreServerOptions flags, CancellationToken stopping)
    {
        Exception? end;
        try
        {
            await using RunningMember member = await MemberRun.RepeatAsync(
                flags, Log, loss => new RunningMember(_stage, this, process).OpenAsync(flags, loss, stopping));
            _stage.Tell($"{this} serves as {member.Cluster.Identity.Member} in {member.Generation:x}");
            _member = member;
            await member.WaitForEndAsync();
            (end, _member) = (member.End, null);
        }
        catch (Exception exception)
        {
            end = exception;
        }

        if (end is not (null or OperationCanceledException) && !IsDying)
        {
            Log.Print($"exits: {end.Message}");
            bool isExpected = end is VerdictException or LostLogException
                || (flags.Introducers.Count > 0 && end.GetType() == typeof(IOException));
            _stage.Require(isExpected, $"{this} fails: {end}");
        }

        Exit(process);
    }

    private void Exit(SimulatedProcess process) => _stage.World.After(0, $"{this} exits", () =>
    {
        if (!process.IsKilled)
        {
            EndProcess(losesPower: false);
        }
    });

    private void EndProcess(bool losesPower)
    {
        (SimulatedProcess process, Deadline stopping, Task main) = _running!.Value;
        process.Kill(() =>
        {
            stopping.Cancel();
            return main;
        });
        stopping.Dispose();
        Listener?.Close();
        (_running, _member) = (null, null);
        if (losesPower || Volume.Disk.IsDead)
        {
            Volume.Disk.Crash();
        }

        Volume.Disk.Restart();
        if (IsEnabled)
        {
            PlanStart(100_000 + Random.Below(3_000_000));
        }
    }
}
