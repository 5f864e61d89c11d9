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

    /// <summary>What the diagnosis says of the machines that have the release.</summary>
    public RolloutVerdict Verdict { get; init; } = RolloutVerdict.Passed;

    private bool IsUpgrading => plan.Stage == RolloutStage.Upgrading;

    /// <summary>Otherwise a machine that is missing from the facts need not have left the cluster.</summary>
    private bool AreAllListed => facts is { Unknown: null, Store.NamesAllMasters: true };

    private bool IsOverdue => age > LongestTurn(plan.Release.Timeout) + plan.Release.Soak;

    /// <summary>The time that a guard may take to try the new program, and to go back.</summary>
    public static TimeSpan LongestTurn(TimeSpan timeout) => (timeout * 2) + StopsMax;

    /// <summary>The order of a rollout: no node is newer than a master, and the leader changes only once.</summary>
    public static int RankOf(ClusterMachine machine, MachineFacts facts, Release release) => machine.Role switch
    {
        MachineRole.Master => machine.Name == facts.Store?.Leader ? 1 : 0,
        MachineRole.Arbiter => release.IsRollback ? -1 : 2,
        _ => release.IsRollback ? -2 : 3,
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

        if (IsUpgrading && Review() is { } reviewed)
        {
            return reviewed;
        }

        ClusterMachine[] pending = [.. plan.Pending.SelectMany(name => _machines[name].Take(1)).Where(NeedsTurn)];
        RolloutPlan next =
            pending.Length < plan.Pending.Count || pending.Length == 0 ? KeepOnly(pending) : BeginTurn(pending);
        return IsUpgrading && !plan.IsLate && next.HasArrived ? Arrive(next) : next;
    }

    private static bool IsKnown(string? failure) => failure is not null;

    private static RolloutPlan Recall(RolloutPlan plan, IEnumerable<string> machines) =>
        (plan.Recalled ?? []).Union(machines).ToArray() is [_, ..] all ? plan with { Recalled = all } : plan;

    /// <summary>Looks at the machines that have had their turn. Null if they give no reason for a step.</summary>
    private RolloutPlan? Review()
    {
        // Once the release is decided, a node goes back alone. But no further node may become newer than a master.
        IEnumerable<string> failed = plan.Begun.Where(name => !plan.IsLate || (HasGoneBack(name)
            && (plan.IsWatched || (!IsNode(name) && plan.Pending.Count > 0 && plan.Release.IsProgram))));
        if ((failed.Select(FindFailure).FirstOrDefault(IsKnown) ?? Verdict.Failure) is { } failure)
        {
            return plan.Withdraw(failure);
        }

        // A guard that has gone back without proof against the release asks for another turn.
        IReadOnlyList<string> watched = plan.IsDecided ? plan.Latecomers ?? [] : plan.Begun;
        string[] again =
        [
            .. watched.Except(plan.Pending)
                .Where(name => ProgressOf(name)?.Phase is RolloutPhase.Checking or RolloutPhase.Checked),
        ];
        if (again.Length > 0)
        {
            return plan.Expect(again);
        }

        if (Verdict.Doubts.Count > 0)
        {
            return plan with { Doubts = [.. plan.Doubts ?? [], .. Verdict.Doubts] };
        }

        bool isWatching = plan.IsWatched || plan.Latecomers is not null;
        return isWatching && Verdict.HasPassed && age >= plan.WatchLeft + DelayOf(watched) ? plan.EndWatch() : null;
    }

    /// <summary>How much later the watch of these machines ends.</summary>
    private TimeSpan DelayOf(IReadOnlyList<string> watched)
    {
        // A machine may be silent because it hangs, and its guard needs time to say so.
        bool isAwaited = watched.Any(IsSilent) || (plan.IsWatched && plan.Pending.Any(IsDoubted));

        // Masters that are cut off from most nodes have seen nothing of the release there.
        string[] nodes = [.. watched.Where(IsNode)];
        bool isBlind = plan.IsWatched && nodes.Count(IsSilent) * 2 > nodes.Length;
        return (isAwaited ? LongestTurn(plan.Release.Timeout) : default) + (isBlind ? plan.WatchLeft : default);
    }

    /// <param name="final">The step that follows the last turn.</param>
    private RolloutPlan Arrive(RolloutPlan final)
    {
        if (plan.Release.ChangesNetwork && plan.Begun.Count > 0)
        {
            // The checks try a few pairs of nodes, but WireGuard knows all.
            Finding? unheard = WireGuardDiagnosis.FindUnheard(facts);
            if (unheard is not null && age >= PathChecksMax)
            {
                return plan.Withdraw($"{unheard.Text}\n{unheard.Advice}");
            }

            if (unheard is not null || !Verdict.HasPassed)
            {
                return final.Pending.Count < plan.Pending.Count ? plan with { Pending = final.Pending } : plan;
            }
        }

        return plan.Begun.Count > 0 && plan.Release.WatchTime > TimeSpan.Zero
            ? final with { Stage = RolloutStage.Upgrading, IsLate = true, IsWatched = true }
            : final;
    }

    private bool IsNode(string name) => _machines[name].Any(static each => each.Role == MachineRole.Node);

    private bool IsSilent(string name) => _machines[name].Any(static each => each.Report is null);

    private bool IsDoubted(string name) => plan.DoubtsOf(name).Any();

    /// <summary>A node that cannot take its second turn, as on a full disk, cannot clear the release.</summary>
    private bool HasGoneBack(string name) => ProgressOf(name)?.Phase switch
    {
        RolloutPhase.Returning or RolloutPhase.Returned => true,
        RolloutPhase.Refused => IsDoubted(name),
        _ => false,
    };

    private RolloutProgress? ProgressOf(string name) => ProgressOf(_machines[name].FirstOrDefault(), plan.Release);

    private string? FindFailure(string name) =>
        ProgressOf(name) is { Phase: RolloutPhase.Refused or RolloutPhase.Returning or RolloutPhase.Returned } failed
            ? $"{name}: {failed.Reason}\n{Defect.Describe(plan.DoubtsOf(name))}".TrimEnd()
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
        if (!IsUpgrading)
        {
            return Recall(next, unfinished.Where(IsNode));
        }

        if (unfinished.Length > 0)
        {
            return plan.IsLate ? next : next.Withdraw($"{Finding.List(unfinished)}: no response since the restart");
        }

        return plan.IsLate ? JudgeLateTurn(next) : JudgeTurn(next, plan.Turn.Union(plan.Begun));
    }

    /// <param name="next">The plan without the turn.</param>
    /// <param name="machines">Those whose failure takes all back.</param>
    private RolloutPlan JudgeTurn(RolloutPlan next, IEnumerable<string> machines)
    {
        string? failure = machines.Select(FindFailure).FirstOrDefault(IsKnown) ?? Verdict.Failure;
        return failure is not null ? next.Withdraw(failure) : Verdict.HasPassed ? next : plan;
    }

    private RolloutPlan JudgeLateTurn(RolloutPlan next)
    {
        next = next with { Failure = plan.Turn.Select(FindFailure).FirstOrDefault(IsKnown) ?? plan.Failure };
        if (plan.IsWatched)
        {
            // A machine that refuses, as for lack of room, says nothing against the release.
            return JudgeTurn(next, plan.Begun.Where(HasGoneBack));
        }

        if (plan.Release is { IsProgram: true, WatchTime.Ticks: > 0 })
        {
            next = next with { Latecomers = [.. (plan.Latecomers ?? []).Union(plan.Turn)] };
        }

        return Verdict.Failure is { } failure ? Recall(next with { Failure = failure }, plan.Turn)
            : Verdict.HasPassed ? next
            : plan;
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
        bool ends = names.Length == 0 && plan is { IsWatched: false, Latecomers: null };
        if (!ends && names.Length == plan.Pending.Count)
        {
            return plan;
        }

        RolloutStage end = IsUpgrading ? RolloutStage.Done : RolloutStage.Undone;
        string? refusal = IsUpgrading ? plan.Pending.Except(names).Select(FindFailure).FirstOrDefault(IsKnown) : null;
        return plan with
        {
            Stage = ends ? end : plan.Stage,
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
            .GroupBy(machine => RankOf(machine, facts, plan.Release))
            .MinBy(rank => IsUpgrading ? rank.Key : -rank.Key);
        if (next is null)
        {
            return plan.IsLate ? plan : plan with { IsLate = true, Awaited = [] };
        }

        ClusterMachine[] first = [.. next.Where(machine => IsUpgrading && machine.Name == plan.Release.First)];
        ClusterMachine[] due = first.Length > 0 ? first : [.. next];
        ClusterMachine[] ready = Array.FindAll(due, IsReady);
        if (ready.Length == 0)
        {
            return AwaitOrPassOver(due);
        }

        if (ready[0].Role == MachineRole.Node)
        {
            return GiveNodes(ready);
        }

        // With fewer than three votes nobody is awaited, and writes pause as they would for any restart.
        return Array.Find(ready, member => facts.JudgeStop(member).Awaited.Count == 0) is { } free
            ? Give([free])
            : Await([.. facts.JudgeStop(ready[0]).Awaited.Select(static member => member.Name)]);
    }

    private RolloutPlan AwaitOrPassOver(ClusterMachine[] machines)
    {
        string[] names = [.. machines.Select(static machine => machine.Name)];
        if (!IsOverdue && (age <= SilenceMax || !names.All(IsSilent)))
        {
            return Await(names);
        }

        // The release may be why a node cannot be asked, while the node can still read its order.
        RolloutPlan next = plan with { Absent = [.. plan.Absent, .. names], Awaited = [] };
        return IsUpgrading ? next : Recall(next, names.Where(IsNode));
    }

    /// <summary>A turn has no more nodes than have had one, so a program that fails on nodes meets one.</summary>
    private RolloutPlan GiveNodes(ClusterMachine[] ready)
    {
        string[] done = [.. plan.Begun.Where(IsNode)];
        string[] silent = Array.FindAll(done, IsSilent);

        // If they hang, their guards go back within the timeout, and the release has not spread meanwhile.
        return IsUpgrading && !plan.IsLate && silent.Length * 2 > done.Length && age < plan.Release.Timeout
            ? Await(silent)
            : Give(ready.Take(Math.Clamp(done.Length, 1, Math.Max(1, facts.Nodes.Count / NodesPerTurnDivisor))));
    }

    private RolloutPlan Await(string[] names) =>
        plan.Awaited.SequenceEqual(names) ? plan : plan with { Awaited = names };

    private RolloutPlan Give(IEnumerable<ClusterMachine> machines)
    {
        string[] turn = [.. machines.Select(static machine => machine.Name)];
        return plan with { Turn = turn, Begun = [.. plan.Begun.Union(turn)], Awaited = [] };
    }
}
