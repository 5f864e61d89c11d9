using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Status;

namespace Keelson.Machines.Plans;

/// <summary>Decides the next step of an active rollout from what the machines report.</summary>
/// <param name="facts">Gathered after the plan was read.</param>
/// <param name="age">How long the plan has been unchanged.</param>
internal sealed class RolloutRules(RolloutPlan plan, MachineFacts facts, TimeSpan age)
{
    /// <summary>At most this share of the nodes restarts at once.</summary>
    private const int NodesPerTurnDivisor = 10;

    /// <summary>A machine that is silent for this long before its turn is passed over.</summary>
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(30);

    /// <summary>systemd gives each of the two programs a minute to stop.</summary>
    private static readonly TimeSpan StopsMax = TimeSpan.FromMinutes(2);

    /// <summary>Within this time, both nodes of a path have checked it again and have noticed its silence.</summary>
    private static readonly TimeSpan PathChecksMax = TimeSpan.FromMinutes(2);

    private readonly ILookup<string, ClusterMachine> _machines = facts.Machines.ToLookup(static each => each.Name);

    private bool IsUpgrading => plan.Stage == RolloutStage.Upgrading;

    /// <summary>Otherwise a machine that is missing from the facts need not have left the cluster.</summary>
    private bool AreAllListed => facts is { Unknown: null, Store.NamesAllMasters: true };

    private bool IsOverdue => age > LongestTurn(plan.Release.Timeout);

    /// <summary>The time that a guard may take to try the new program, and to go back.</summary>
    public static TimeSpan LongestTurn(TimeSpan timeout) => (timeout * 2) + StopsMax;

    /// <summary>The order of a rollout: no node is newer than a master, and the leader changes only once.</summary>
    public static int RankOf(ClusterMachine machine, MachineFacts facts) => machine.Role switch
    {
        MachineRole.Master => machine.Name == facts.Store?.Leader ? 1 : 0,
        MachineRole.Arbiter => 2,
        _ => 3,
    };

    /// <summary>Null unless the machine reports on this very rollout.</summary>
    public static RolloutProgress? ProgressOf(ClusterMachine? machine, Release release) =>
        (release.IsProgram ? machine?.Report?.Upgrade : machine?.Report?.Settings) is { } progress
        && progress.Id == release.Id
            ? progress
            : null;

    /// <summary>The same instance if there is nothing to do.</summary>
    public RolloutPlan Next()
    {
        if (plan.Turn.Count > 0)
        {
            return EndTurn();
        }

        if (!AreAllListed)
        {
            return plan;
        }

        // A guard goes on watching after its turn.
        if (IsUpgrading && !plan.IsLate && plan.Begun.Select(FindFailure).FirstOrDefault(IsKnown) is { } failure)
        {
            return Fail(plan, failure);
        }

        ClusterMachine[] pending = [.. plan.Pending.SelectMany(name => _machines[name].Take(1)).Where(NeedsTurn)];
        RolloutPlan next =
            pending.Length < plan.Pending.Count || pending.Length == 0 ? KeepOnly(pending) : BeginTurn(pending);
        return IsUpgrading && plan is { MayGoBack: true, Begun.Count: > 0 } && !next.MayGoBack
            ? CheckPaths(next)
            : next;
    }

    private static bool IsKnown(string? failure) => failure is not null;

    private static RolloutPlan Fail(RolloutPlan plan, string failure)
    {
        plan = plan with { Failure = failure, Awaited = [] };
        return plan.IsLate ? plan : plan with { Stage = RolloutStage.Returning, Pending = plan.Begun, Absent = [] };
    }

    /// <summary>Machines can each be healthy while their pods are cut off from each other.</summary>
    /// <param name="final">The step after which the machines could no longer go back.</param>
    private RolloutPlan CheckPaths(RolloutPlan final)
    {
        // A node that WireGuard did not reach before must not keep its cluster from every other change.
        Finding? unheard = plan.Release.ChangesNetwork ? WireGuardDiagnosis.FindUnheard(facts) : null;
        if ((VxlanDiagnosis.FindFault(facts) ?? (age < PathChecksMax ? null : unheard)) is { } fault)
        {
            return Fail(plan, $"{fault.Text}\n{fault.Advice}");
        }

        return (unheard is not null || VxlanDiagnosis.MayFindFault(facts)) && age < PathChecksMax ? plan : final;
    }

    private RolloutProgress? ProgressOf(string name) => ProgressOf(_machines[name].FirstOrDefault(), plan.Release);

    private string? FindFailure(string name) =>
        ProgressOf(name) is { Phase: RolloutPhase.Refused or RolloutPhase.Returning or RolloutPhase.Returned } failed
            ? $"{name}: {failed.Reason}"
            : null;

    /// <summary>A turn ends only as a whole: a machine that is about to begin must not pass for untouched.</summary>
    private RolloutPlan EndTurn()
    {
        string[] unfinished = [.. plan.Turn.Where(name => !HasFinished(name) && !HasLeft(name))];
        if (unfinished.Length > 0 && !IsOverdue)
        {
            return plan;
        }

        RolloutPlan next = plan with
        {
            Turn = [],
            Pending = [.. plan.Pending.Except(plan.Turn.Except(unfinished))],
            Absent = [.. plan.Absent.Except(plan.Turn), .. unfinished],
        };
        string? failure = unfinished.Length > 0
            ? $"{Finding.List(unfinished)}: no response since the restart"
            : plan.Turn.Select(FindFailure).FirstOrDefault(IsKnown);
        return IsUpgrading && failure is not null ? Fail(next, failure) : next;
    }

    private bool HasLeft(string name) => AreAllListed && !_machines.Contains(name);

    private bool HasFinished(string name) => ProgressOf(name)?.Phase switch
    {
        RolloutPhase.Returned or RolloutPhase.Refused or RolloutPhase.Current => true,
        RolloutPhase.Upgraded => IsUpgrading,
        _ => false,
    };

    /// <summary>Silence proves nothing, so a machine is dropped only for what it says.</summary>
    private bool NeedsTurn(ClusterMachine machine)
    {
        if (machine.Report is not { } report)
        {
            return !machine.Response.IsUnsupported;
        }

        if (plan.Release.FindExclusion(report) is not null)
        {
            return false;
        }

        RolloutPhase? phase = ProgressOf(machine.Name)?.Phase;
        return IsUpgrading
            ? phase is null or RolloutPhase.Checking or RolloutPhase.Checked or RolloutPhase.Trying
            : phase is RolloutPhase.Trying or RolloutPhase.Upgraded or RolloutPhase.Returning;
    }

    private RolloutPlan KeepOnly(ClusterMachine[] pending)
    {
        string[] names = [.. pending.Select(static machine => machine.Name)];
        RolloutStage end = IsUpgrading ? RolloutStage.Done : RolloutStage.Undone;
        string? refusal = IsUpgrading ? plan.Pending.Except(names).Select(FindFailure).FirstOrDefault(IsKnown) : null;
        return plan with
        {
            Stage = names.Length == 0 ? end : plan.Stage,
            Pending = names,
            Absent = [.. plan.Absent.Intersect(names)],
            Awaited = [],
            Failure = refusal ?? plan.Failure,
        };
    }

    private bool IsReady(ClusterMachine machine) =>
        ProgressOf(machine.Name)?.Phase == (IsUpgrading ? RolloutPhase.Checked : RolloutPhase.Upgraded);

    private RolloutPlan BeginTurn(ClusterMachine[] pending)
    {
        IGrouping<int, ClusterMachine>? next = pending
            .Where(machine => !plan.Absent.Contains(machine.Name) || IsReady(machine))
            .GroupBy(machine => RankOf(machine, facts))
            .MinBy(rank => IsUpgrading ? rank.Key : -rank.Key);
        if (next is null)
        {
            return plan.IsLate ? plan : plan with { IsLate = true, Awaited = [] };
        }

        ClusterMachine[] ready = [.. next.Where(IsReady)];
        if (ready.Length == 0)
        {
            string[] names = [.. next.Select(static machine => machine.Name)];
            bool givesUp = IsOverdue || (age > SilenceMax && next.All(static machine => machine.Report is null));
            return givesUp ? plan with { Absent = [.. plan.Absent, .. names], Awaited = [] } : Await(names);
        }

        if (ready[0].Role == MachineRole.Node)
        {
            return Give(ready.Take(CountNodesPerTurn()));
        }

        // With fewer than three votes nobody is awaited, and writes pause as they would for any restart.
        return Array.Find(ready, member => facts.JudgeStop(member).Awaited.Count == 0) is { } free
            ? Give([free])
            : Await([.. facts.JudgeStop(ready[0]).Awaited.Select(static member => member.Name)]);
    }

    /// <summary>A turn has no more nodes than have had one, so a program that fails on nodes meets one.</summary>
    private int CountNodesPerTurn()
    {
        int done = plan.Begun.Count(name => _machines[name].Any(static each => each.Role == MachineRole.Node));
        return Math.Clamp(done, 1, Math.Max(1, facts.Nodes.Count / NodesPerTurnDivisor));
    }

    private RolloutPlan Await(string[] names) =>
        plan.Awaited.SequenceEqual(names) ? plan : plan with { Awaited = names };

    private RolloutPlan Give(IEnumerable<ClusterMachine> machines)
    {
        string[] turn = [.. machines.Select(static machine => machine.Name)];
        return plan with { Turn = turn, Begun = [.. plan.Begun.Union(turn)], Awaited = [] };
    }
}
