using Keelson.Hosting.Local;
using Keelson.Machines.Plans;
using Keelson.Simulation.World;
using Keelson.Workshop;

namespace Keelson.Simulation.Rollouts;

/// <summary>
/// A cluster is upgraded to a good or a bad release, while machines lose their power or their connection
/// (docs/tests.md). This part has the scenario and the promises.
/// </summary>
internal sealed partial class RolloutRun(ulong seed, ReleaseFlaw? given = null, RolloutFault fault = RolloutFault.None)
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RunMax = TimeSpan.FromHours(8);
    private static readonly string[] Shapes = ["m1", "m1 m2 a1", "m1 m2 m3", "m1 m2 m3"];

    private readonly SeededRandom _random = new(seed);
    private readonly TraceHash _trace = new();
    private readonly List<string> _journal = [];
    private readonly List<RolloutMachine> _machines = [];
    private ReleaseFlaw _flaw;

    /// <summary>Null if the flaw shows on all machines; otherwise whether on nodes or on members.</summary>
    private bool? _showsOnNodes;

    /// <summary>Null unless the flaw shows on only one or two nodes, as with a rare kind of hardware.</summary>
    private RolloutMachine[]? _victims;

    private TimeSpan _onset;
    private TimeSpan? _cancelAt;
    private RolloutPlan _plan = null!;
    private TimeSpan _now;

    /// <summary>Those that had been given a turn when the release was withdrawn; null until then.</summary>
    private IReadOnlyList<string>? _reached;

    private bool IsBad => _flaw != ReleaseFlaw.None;

    private IEnumerable<RolloutMachine> Nodes => _machines.Where(static machine => !machine.IsMember);

    public SeedReport Run()
    {
        string? violation = null;
        try
        {
            Begin();
            for (; _plan.IsActive || _machines.Exists(static each => each.State is { IsOver: false }); _now += Tick)
            {
                Require(_now < RunMax, "the upgrade does not end");
                Disturb();
                _machines.ForEach(Step);
                CheckAlways();
            }

            CheckEnd();
        }
        catch (ModelViolationException found)
        {
            violation = found.Message;
        }

        string where = _victims is null ? $"nodes: {_showsOnNodes}" : $"{_victims.Length} of {Nodes.Count()} nodes";
        return new SeedReport(seed, $"{_flaw} after {_onset}, on {where}, fault {fault}")
        {
            Violation = violation,
            Journal = string.Join('\n', _journal),
            TraceHash = _trace.Value,
            Events = _journal.Count,
            VirtualMicroseconds = (long)_now.TotalMicroseconds,
        };
    }

    private static void Require(bool holds, string violation)
    {
        if (!holds)
        {
            throw new ModelViolationException(violation);
        }
    }

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private int Draw(int count) => _random.Below(count);

    private TimeSpan DrawSeconds(int least, int most) => TimeSpan.FromSeconds(least + Draw(most - least + 1));

    private void Note(string text)
    {
        _journal.Add($"{_now} {text}");
        _trace.Fold(_journal[^1]);
    }

    private void Begin()
    {
        int nodes = Draw(8) == 0 || fault == RolloutFault.OnlyWitnesses ? 25 : 3 + Draw(3);
        _machines.AddRange(
            from name in Shapes[Draw(Shapes.Length)].Split(' ').Concat(Enumerable.Range(1, nodes).Select(n => $"n{n}"))
            select new RolloutMachine(
                name, name[0] switch { 'm' => MachineRole.Master, 'a' => MachineRole.Arbiter, _ => MachineRole.Node }));
        ChooseFlaw();

        // One node is off for minutes or for hours, and one may be ill from the start.
        _machines[^1].OffUntil = Draw(2) == 0 ? DrawSeconds(60, 10_000) : default;
        _machines[Draw(_machines.Count)].IllUntil = Draw(3) == 0 ? RunMax : default;
        _cancelAt = Draw(8) == 0 ? DrawSeconds(0, 3000) : null;
        var release = new Release("id", "2.0.0", [new("amd64", false, "hash", 1)], [], TimeSpan.FromMinutes(5))
        {
            Soak = TimeSpan.FromSeconds(30),
            Watch = fault == RolloutFault.NoWatch ? TimeSpan.Zero : null,
            First = Draw(2) == 0 ? "n2" : null,
        };
        _plan = RolloutPlan.Begin(release) with
        {
            Stage = RolloutStage.Upgrading,
            Pending = [.. _machines.Select(static machine => machine.Name)],
            Absent = [.. from machine in _machines where !IsOn(machine) select machine.Name],
        };
    }

    private void ChooseFlaw()
    {
        // Exits shares the draw of Crashes, so that the seeds in the tests keep their scenarios.
        ReleaseFlaw[] all = [.. Enum.GetValues<ReleaseFlaw>().Except([ReleaseFlaw.Exits])];
        all[(int)ReleaseFlaw.Crashes] = seed % 2 == 0 ? ReleaseFlaw.Exits : ReleaseFlaw.Crashes;
        _flaw = given ?? (Draw(3) == 0 ? ReleaseFlaw.None : all[Draw(all.Length)]);
        _showsOnNodes = _flaw >= ReleaseFlaw.LosesItsVote ? false : Draw(3) switch { 0 => true, 1 => false, _ => null };

        // A machine has to go down eight times before that counts against the release.
        _onset = Draw(2) == 0 ? default : DrawSeconds(20, _flaw == ReleaseFlaw.RebootsTheMachine ? 240 : 780);

        // A single master needs no network to serve its own guard, and the loss of its nodes is then all that shows.
        if (_flaw == ReleaseFlaw.CutsTheMachineOff && _machines.Count(static each => each.IsMember) == 1)
        {
            _showsOnNodes = true;
        }

        // The last node may be off for the whole watch, and no watch finds a flaw on a machine that is off.
        if (IsBad && _showsOnNodes != false && Draw(2) == 0)
        {
            RolloutMachine[] nodes = [.. Nodes.SkipLast(1)];
            _victims = [.. Enumerable.Range(0, 1 + Draw(2)).Select(_ => nodes[Draw(nodes.Length)]).Distinct()];
        }
    }

    /// <summary>Things that happen with any release. None of them may take a good one back.</summary>
    private void Disturb()
    {
        if (_now >= _cancelAt && _plan is { Stage: RolloutStage.Upgrading, IsDecided: false } && HasQuorum)
        {
            Note("the operator cancels");
            Store(_plan.Withdraw("it was cancelled"));
        }

        RolloutMachine victim = _machines[Draw(_machines.Count)];
        if (Draw(40) != 0 || victim.Mishaps >= 1 || !IsOn(victim))
        {
            return;
        }

        // A long outage in a machine's turn, or of most nodes in a master's, is taken for the release's doing.
        bool mayLast = _plan is { IsWatched: true, Turn.Count: 0, Pending.Count: 0 }
            && _victims?.Contains(victim) != true;
        TimeSpan until = _now + (mayLast ? DrawSeconds(10, 5000) : DrawSeconds(10, 90));
        victim.Mishaps++;
        switch (Draw(5))
        {
            case 0 when _machines.TrueForAll(static machine => machine.Mishaps <= 1):
                _machines.ForEach(machine => CutPower(machine, _now + DrawSeconds(10, 90)));
                victim.Mishaps++;
                break;
            case 1:
                CutPower(victim, until);
                break;
            case 2 or 3:
                Note($"{victim.Name} is offline until {until}");
                victim.OfflineUntil = until;
                break;
            default:
                // A lasting fault of a master, or of many nodes, takes any release back.
                bool isAlone = !victim.IsMember && !Nodes.Any(node => node.IllUntil > _now)
                    && Nodes.Count(node => node.HasRelease && Responds(node)) > 2;
                victim.IllUntil = Later(victim.IllUntil, isAlone && mayLast ? until : _now + DrawSeconds(10, 90));
                Note($"{victim.Name} is ill until {victim.IllUntil}");
                break;
        }
    }

    private void Store(RolloutPlan plan)
    {
        _plan = plan;
        _reached ??= plan.Stage == RolloutStage.Returning ? plan.Begun : null;
        Note($"plan: {plan.Stage}, watched {plan.IsWatched}, {RolloutDriver.Describe(plan)} {plan.Failure}");
    }

    private void CheckAlways()
    {
        Require(!IsBad || !_plan.IsDecided, "a bad release has become the cluster's");
        Require(
            _reached is null || _machines.TrueForAll(each => !each.HasRelease || _reached.Contains(each.Name)),
            "a withdrawn release has reached another machine");
        Require(
            !IsBad || _onset > TimeSpan.Zero || _victims is not null
                || Nodes.Count(node => _plan.Begun.Contains(node.Name)) <= 1,
            "a release that fails at once has reached a second node");
        if (_plan.Release.First is { } first && Nodes.Count(node => _plan.Begun.Contains(node.Name)) == 1)
        {
            Require(_plan.Begun.Contains(first) || _plan.Absent.Contains(first) || _reached is not null
                || _machines.Exists(each => each.Name == first && each.Mishaps > 0), "another node has gone first");
        }
    }

    private void CheckEnd()
    {
        bool isWanted = !IsBad && _plan.Failure != "it was cancelled";
        Require(_machines.DistinctBy(static machine => machine.HasRelease).Count() == 1, "the versions differ");
        Require(_machines[0].HasRelease || !isWanted, $"a good release was taken back: {_plan.Failure}");
        Require(!_machines[0].HasRelease || isWanted, "a bad or withdrawn release has stayed");
    }
}
