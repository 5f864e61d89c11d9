using System.CommandLine;
using Keelson.Bench.Load.Commands;
using Keelson.Bench.Load.Servers;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Overload;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Targets;

namespace Keelson.Chaos.Commands;

/// <summary>Checks the guarantees of each target in turn.</summary>
internal sealed class ChaosCommand : TargetCommand
{
    private readonly Option<int> _clients = Settings.Number("--clients", 12, "how many write and read", 1);
    private readonly Option<int?> _seed = new("--seed") { Description = "the same faults and requests again" };
    private readonly Option<int> _rounds = Settings.Number("--rounds", 1, "how often each fault hits each aim", 1);
    private readonly Option<double> _length = Settings.Number("--fault-seconds", 4.0, "how long a fault lasts");
    private readonly Option<int> _seconds = Settings.Number(
        "--seconds", 0, "instead of rounds: run this long, with faults of random lengths (30 without faults)");

    private readonly Option<int> _patience = Settings.Number("--recovery-seconds", 60, "the time to recover", 1);
    private readonly Option<FaultKind[]> _faults = new Option<FaultKind[]>("--fault")
    {
        Description = "only these faults of launched members",
        AllowMultipleArgumentsPerToken = true,
    }.AcceptOnlyFromAmong([.. MemberFaults.Kinds.Select(static kind => $"{kind}")]);

    private readonly Option<Aim[]> _aims = new("--aim")
    {
        Description = "only at these; attached, a majority is hit only if it is named",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<string[]> _inject = new("--inject")
    {
        HelpName = "NAME DO UNDO",
        Description = "a fault of an attached server, as two shell commands that get MEMBER_HOST and MEMBER_PORT",
        AllowMultipleArgumentsPerToken = true,
    };

    private readonly Option<bool> _compact = new("--compact")
    {
        Description = "consent to compacting an attached store, which drops the history of ALL its keys",
    };

    private readonly Option<string> _other = Text("--other-server", "NAME=COMMAND: every second start runs this one");
    private readonly Option<int> _data = Settings.Number("--measure-disks", 0, "time disk faults with so many MiB");
    private readonly Option<bool> _overload = new("--overload") { Description = "no faults, but too many clients" };

    public ChaosCommand()
        : base("chaos", "check guarantees under faults")
    {
        AddAll(_faults, _inject, _aims, _rounds, _seconds, _length, _patience, _clients, _seed, _compact);
        AddAll(_other, _data, _overload);
    }

    /// <summary>The user's commands may hold any secret, so the report has variables in their place.</summary>
    protected override IEnumerable<string> Repeat(Option option, IEnumerable<string> values) => option == _inject
        ? values.Chunk(3).Select(static (fault, index) =>
            $"--inject {Quote(fault[0])} \"${{DO_{index + 1}:?}}\" \"${{UNDO_{index + 1}:?}}\"")
        : base.Repeat(option, values);

    protected override Func<CancellationToken, Task> Prepare(ParseResult line, TargetChoice targets, RunRecord run)
    {
        ChaosOptions options = Read(line, targets);
        run.Seed = options.Seed;
        if (line.GetValue(_seed) is null)
        {
            run.Command += $" --seed {options.Seed}";
        }

        return async stopping =>
        {
            Console.WriteLine($"seed {options.Seed}");
            if (targets.Attached is { } attached)
            {
                await CheckAsync(attached, options, run, stopping);
            }

            foreach (ServerKind kind in targets.Kinds.TakeWhile(_ => !stopping.IsCancellationRequested))
            {
                string folder = Path.Combine(targets.Folder, $"{kind.Name}-{DateTime.Now:yyyyMMdd-HHmmss}");
                ChaosOptions own = options with { Folder = folder };
                await (line.GetValue(_overload)
                    ? new OverloadRun(kind, own, run).RunAsync(stopping)
                    : CheckAsync(new LaunchedStore(kind, own), own, run, stopping));
                run.Save();
            }
        };
    }

    private static Task CheckAsync(ITarget target, ChaosOptions options, RunRecord run, CancellationToken stopping) =>
        UseAsync(target, run, () => new ChaosRun(target, options, run).RunAsync(stopping), stopping);

    private ChaosOptions Read(ParseResult line, TargetChoice targets)
    {
        bool isLaunched = targets.Attached is null;
        string[] commands = line.GetValue(_inject) ?? [];
        Require(line, isLaunched, "--server; attached, faults come from --inject", _faults, _other, _data, _overload);
        Require(line, !isLaunched, "an attached server", _inject);
        Require(line, commands.Length % 3 == 0 && !commands.Contains(""), "three words: NAME DO UNDO", _inject);
        Require(line, targets.Attached is AttachedStore, "--endpoints", _compact);
        Require(line, line.GetValue(_seconds) == 0, "a run without --seconds", _rounds);
        Require(line, line.GetValue(_seconds) > 0, "--seconds", _overload);
        Require(line, line.GetValue(_seed) is >= 0 and < 1_000_000_000, "a number from 0 to 999999999", _seed);
        return new ChaosOptions
        {
            Folder = targets.Folder,
            IsSubset = targets.IsSubset,
            OtherServer = line.GetValue(_other) is { } other ? ServerKind.Parse(other) : null,
            Members = line.GetValue(Members) is > 0 and var members ? members : 3,
            Clients = line.GetValue(_clients),
            Seed = line.GetValue(_seed) ?? Random.Shared.Next(1_000_000),
            Rounds = line.GetValue(_rounds),
            Duration = TimeSpan.FromSeconds(line.GetValue(_seconds)),
            FaultLength = TimeSpan.FromSeconds(line.GetValue(_length)),
            Patience = TimeSpan.FromSeconds(line.GetValue(_patience)),
            Faults = line.GetValue(_faults) is { Length: > 0 } kinds ? kinds : MemberFaults.Kinds,
            AreFaultsNamed = line.GetValue(_faults) is { Length: > 0 },
            Aims = line.GetValue(_aims) is { Length: > 0 } aims ? aims
                : isLaunched ? Enum.GetValues<Aim>() : [Aim.Leader, Aim.Follower],
            Commands = [.. commands.Chunk(3).Select(static words => new CommandFault(words[0], words[1], words[2]))],
            // A compaction would move the values that the measured disk faults aim at.
            MayCompact = isLaunched ? line.GetValue(_data) == 0 : line.GetValue(_compact),
            DataMebibytes = line.GetValue(_data),
        };
    }
}
