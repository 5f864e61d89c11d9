using System.Text.RegularExpressions;
using Keelson.Hosting.Local.Life;
using Keelson.Simulation.World;
using Keelson.Workshop;

namespace Keelson.Simulation.Lives;

/// <summary>
/// An operator sets up, joins, restores and clears three masters. Commands and starts are killed, lose their power or
/// meet a disk error at any of their calls (docs/tests.md).
/// </summary>
internal sealed partial class LifeRun(ulong seed, LifeFault fault = LifeFault.None)
{
    private const int Steps = 14;

    /// <summary>About as many as the longest command has.</summary>
    private const int CallsMax = 45;

    private readonly SeededRandom _random = new(seed);
    private readonly TraceHash _trace = new();
    private readonly List<string> _journal = [];
    private (int All, int Answered) _commands;
    private bool _isDisturbed;
    private int _names;
    private int _boots;

    public LifeFault Fault => fault;

    public LifeMachine[] Machines => field ??= [new("m1", this), new("m2", this), new("m3", this)];

    /// <summary>For each restored cluster, the masters that its restore has stopped.</summary>
    public Dictionary<string, LifeMachine[]> Replaced { get; } = [];

    /// <summary>The masters that an operator has told to serve in spite of a restore.</summary>
    public HashSet<LifeMachine> Abandoned { get; } = [];

    public HashSet<(string Machine, string Token)> Rejoined { get; } = [];

    public static void Require(bool holds, string violation) => PartHistory.Require(holds, () => violation);

    public SeedReport Run()
    {
        string? violation = null;
        try
        {
            Begin();
            for (int step = 0; step < Steps; step++)
            {
                _isDisturbed = true;
                Act(Machines[_random.Below(Machines.Length)]);
                CheckAll();
            }

            _isDisturbed = false;
            Recover();
        }
        catch (ModelViolationException found)
        {
            violation = found.Message;
        }

        return new SeedReport(seed, $"fault {fault}")
        {
            Violation = violation,
            Journal = string.Join('\n', _journal),
            TraceHash = _trace.Value,
            Events = _journal.Count,
            Calls = _commands,
            Boots = _boots,
        };
    }

    public string NameCluster() => $"c{++_names}";

    public string NameToken() => $"t{++_names}";

    public string NameStore(string cluster) => $"{cluster} store{++_names}";

    public DateTimeOffset NextMoment() => DateTimeOffset.UnixEpoch.AddSeconds(++_names);

    public LifeProcess Spawn(LifeMachine machine, bool isService)
    {
        _boots += isService ? 1 : 0;
        bool isHit = _isDisturbed && _random.Below(isService ? 6 : 2) == 0;
        Interruption how = isHit ? (Interruption)(1 + _random.Below(3)) : Interruption.None;
        return new LifeProcess(machine, how, _random.Below(1 + _random.Below(CallsMax)));
    }

    public Task<bool> Release(LifeProcess caller, string url, string hold)
    {
        try
        {
            caller.Call();
            return Task.FromResult(
                Array.Find(Machines, each => each.Name == url)!.Obey(each => each.WithoutHold(hold)));
        }
        catch (IOException)
        {
            return Task.FromResult(false);
        }
    }

    public void NoteServing(LifeMachine machine)
    {
        Require(machine.StoreCluster == machine.KeysCluster, $"{machine.Name} serves a half-restored cluster");
        machine.Stores.Add(machine.Entries[LifeMachine.Objects]!);
    }

    /// <returns>Null if the command has exited with 0; else its error.</returns>
    public string? Execute(LifeMachine machine, string line, Action<LifeCommands> command)
    {
        LifeProcess process = Spawn(machine, isService: false);
        string? error = null;
        try
        {
            command(new LifeCommands(this, process));
        }
        catch (ModelViolationException)
        {
            Note($"{machine.Name}: {line}");
            throw;
        }
        catch (Exception failure) when (failure is IOException or ProcessEndedException)
        {
            error = failure is IOException ? failure.Message : "killed";
        }

        process.End();
        _commands = (_commands.All + 1, _commands.Answered + (error is null ? 1 : 0));
        Note($"{machine.Name}: {line}: {error ?? "ok"}");
        if (error == "killed" && _random.Below(2) == 0)
        {
            Note($"{machine.Name}: boots");
            machine.Restart();
        }

        return error;
    }

    [GeneratedRegex("`keelson (.*?)( --data-dir [^`]*)?`")]
    private static partial Regex Advice();

    private void Note(string step)
    {
        _journal.Add($"{step}    [{string.Join(", ", Machines.Select(each => $"{each.State} {each.StoreCluster}"))}]");
        _trace.Fold(_journal[^1].Length);
        _trace.Fold(_names);
    }

    /// <summary>A cluster of one or two masters, which a release without a record may have set up.</summary>
    private void Begin()
    {
        SetUp(Machines[0]);
        if (_random.Below(3) > 0)
        {
            Join(Machines[1], Machines[0], NameToken(), rejoins: false);
        }

        foreach (LifeMachine machine in Machines.Where(each => each.Unit is not null && _random.Below(2) == 0))
        {
            var files = new LifeProcess(machine, Interruption.None, 0);
            RecordFile.Write(files, machine.Record with { IsInEarlierFiles = true });
            machine.IsUpgrading = _random.Below(2) == 0;
        }
    }

    private void Act(LifeMachine machine)
    {
        LifeMachine? master = Array.Find(Machines, other => other != machine && other.State == ServiceState.Serving);
        switch (_random.Below(14))
        {
            case 0:
                SetUp(machine);
                break;
            case < 3:
                Join(machine, master, NameToken(), rejoins: false);
                break;
            case 3 when master is not null && master.KeysCluster != machine.KeysCluster:
                string token = NameToken();
                Join(machine, master, token, rejoins: true);
                Join(machine, master, token, rejoins: true);
                break;
            case < 7:
                Restore(machine, (master ?? machine).KeysCluster ?? "lost");
                break;
            case 7:
                Leave(machine);
                break;
            case 8 when machine.State == ServiceState.Serving:
                machine.Stop();
                machine.Stores.Remove(machine.Entries[LifeMachine.Objects]!);
                machine.Entries.Remove(LifeMachine.Objects);
                Note($"{machine.Name}: loses its store");
                break;
            case 9:
                machine.ReleaseAbandoned();
                break;
            case 10:
                Uninstall(machine, deletesData: _random.Below(2) == 0);
                break;
            case 11 when machine.Unit is not null:
                RequireDone(machine, Execute(machine, "force", static commands => commands.Force()), cluster: null);
                break;
            default:
                machine.Restart();
                Note($"{machine.Name}: boots");
                break;
        }
    }

    private void SetUp(LifeMachine machine) =>
        RequireDone(machine, Execute(machine, "setup", static commands => commands.SetUp()), cluster: null);

    private void Join(LifeMachine machine, LifeMachine? master, string token, bool rejoins)
    {
        string? cluster = master?.KeysCluster;
        string line = $"setup join {master?.Name} {token}{(rejoins ? " --rejoin" : "")}";
        string? error = Execute(machine, line, commands => commands.Join(master, token, rejoins));
        RequireDone(machine, error, rejoins ? cluster : null);
    }

    private void Restore(LifeMachine machine, string backup)
    {
        string restored = NameCluster();
        string? error = Execute(machine, $"restore {backup} as {restored}", each => each.Restore(backup, restored));
        RequireDone(machine, error, restored);
    }

    private void Leave(LifeMachine machine)
    {
        if (Execute(machine, "leave --force", static commands => commands.Leave()) is null)
        {
            Require(
                (machine.StoreCluster, machine.KeysCluster) is (null, null) && machine.Record == MachineRecord.Empty,
                $"a false success: {machine.Name} has left, and still has a cluster");
        }
    }

    private void Uninstall(LifeMachine machine, bool deletesData)
    {
        if (Execute(machine, $"uninstall {deletesData}", commands => commands.Uninstall(deletesData)) is null)
        {
            bool hasStore = machine.Entries.Keys.Any(static path => path.EndsWith(LifeMachine.Objects, default));
            Require(
                machine.State == ServiceState.Stopped && !(deletesData && hasStore),
                $"a false success: {machine.Name} is uninstalled, and still has a service or a store");
        }
    }

    /// <param name="cluster">Null for any.</param>
    private static void RequireDone(LifeMachine machine, string? error, string? cluster) => Require(
        error is not null || (machine.State is ServiceState.Serving or ServiceState.Held
            && (cluster is null || machine.StoreCluster == cluster)),
        $"a false success: {machine.Name} is {machine.State} in {machine.StoreCluster}, and not in {cluster}");

    private void CheckAll()
    {
        foreach (LifeMachine machine in Machines)
        {
            string? lost = machine.Stores.Append("rows").FirstOrDefault(text => !machine.Entries.ContainsValue(text));
            Require(lost is null, $"{machine.Name} has deleted \"{lost}\", although no command said so");
            if (machine.State == ServiceState.Serving && Replaced.Remove(machine.StoreCluster!, out var stopped))
            {
                // The machine that restored has served. From now on its former masters wait for it.
                Require(
                    !stopped.Except(Abandoned).Any(
                        old => old.State == ServiceState.Serving && old.Record.Holds is not null),
                    $"a master serves beside the restored cluster {machine.StoreCluster}");
            }
        }
    }

    /// <summary>After a boot, each machine works, or has no cluster, or prints a command after which it does.</summary>
    private void Recover()
    {
        Array.ForEach(Machines, static machine => machine.Restart());
        Array.ForEach(Machines, static machine => machine.ReleaseAbandoned());
        Note("all boot");
        foreach (LifeMachine machine in Machines)
        {
            string[] released = [.. machine.Record.Holds?.Where(IsOfFailedRestore) ?? []];
            Require(
                machine.State != ServiceState.Held || released is [],
                $"{machine.Name} waits for a restore that has failed: {string.Join(' ', released)}");
        }

        foreach (LifeMachine machine in Machines)
        {
            // One command is for an interrupted operation, and one for what was wrong before that began.
            string? advice = FollowAdvice(machine) is not null && !IsWell(machine) ? FollowAdvice(machine) : null;
            Require(IsWell(machine), $"{machine.Name} does not work after the advice: {advice}");
            CheckAll();
        }
    }

    private static bool IsWell(LifeMachine machine) => machine.State is ServiceState.Serving or ServiceState.Held
        || (machine.Record is { Membership: null, Stage: MachineStage.Settled, Exchange: null }
            && (machine.StoreCluster, machine.KeysCluster) is (null, null));

    /// <returns>Null if the machine has needed none.</returns>
    private string? FollowAdvice(LifeMachine machine)
    {
        string? advice = Execute(machine, "status", static commands => commands.Inspect()) ?? machine.State switch
        {
            ServiceState.Serving => null,
            ServiceState.Held => "`keelson restore --abandon`",
            ServiceState.Failed => machine.Error,
            _ => Execute(machine, "setup", static commands => commands.SetUp()),
        };
        if (advice is not null)
        {
            Follow(machine, Advice().Matches(advice).LastOrDefault()?.Groups[1].Value);
        }

        return advice;
    }

    /// <summary>Whether the restore's machine runs again, and knows that it has restored nothing.</summary>
    private bool IsOfFailedRestore(string hold) => Machines.Any(
        machine => machine.State is ServiceState.Serving or ServiceState.Held && machine.Record.Stopped?.Hold == hold);

    /// <param name="words">Null if the advice is to repeat a restore.</param>
    private void Follow(LifeMachine machine, string? words)
    {
        switch (words)
        {
            case null:
                Restore(machine, "lost");
                break;
            case "setup":
                SetUp(machine);
                break;
            case "setup join" or "join":
                Join(machine, master: null, NameToken(), rejoins: false);
                break;
            case "leave --force":
                Leave(machine);
                break;
            case "restore --abandon":
                Execute(machine, words, static commands => commands.Abandon());
                break;
        }
    }
}
