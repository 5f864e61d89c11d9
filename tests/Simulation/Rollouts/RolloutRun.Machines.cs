using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Installation;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;

namespace Keelson.Simulation.Rollouts;

/// <summary>Each machine's service, guard and driver, which take all decisions by the shipped rules.</summary>
internal sealed partial class RolloutRun
{
    private DateTimeOffset Date => DateTimeOffset.UnixEpoch + _now;

    private void Step(RolloutMachine machine)
    {
        if (!IsOn(machine))
        {
            return;
        }

        switch (FlawOf(machine))
        {
            case ReleaseFlaw.Crashes or ReleaseFlaw.FillsTheDiskAndCrashes:
                Restart(machine, machine.Restarts + 1);
                break;
            case ReleaseFlaw.RebootsTheMachine:
                CutPower(machine, _now + (2 * Tick));
                return;
        }

        StepGuard(machine);
        if (ReachesCluster(machine) && Runs(machine))
        {
            machine.LastHeartbeat = _now;
            Follow(machine);
            Drive(machine);
        }
    }

    private void CutPower(RolloutMachine machine, TimeSpan until)
    {
        Note($"{machine.Name} is off until {until}");
        machine.OffUntil = Later(until, machine.OffUntil);
        Restart(machine, restarts: 0);
        (machine.Started, machine.Guard) = (machine.OffUntil, null);
    }

    private void Restart(RolloutMachine machine, int restarts) =>
        (machine.Started, machine.Restarts, machine.Driver) = (_now, restarts, null);

    private void Record(RolloutMachine machine, UpgradeState state)
    {
        if (state.Phase != machine.State?.Phase || state.IsUnproven != machine.State.IsUnproven)
        {
            Note($"{machine.Name}: {state.Phase} {state.Reason}{(state.IsUnproven ? ", unproven" : "")}");
        }

        machine.State = fault == RolloutFault.EveryReturnBlames ? state with { IsUnproven = false } : state;
    }

    private void StepGuard(RolloutMachine machine)
    {
        if (machine.State is { Phase: RolloutPhase.Returning } returning)
        {
            (machine.HasRelease, machine.Guard) = (false, null);
            Restart(machine, restarts: 0);
            Record(machine, returning with { Phase = RolloutPhase.Returned, ReturnedAt = Date });
        }
        else if (machine.State is not { IsGuarded: true } state)
        {
            machine.Guard = null;
        }
        else if (machine.Guard is not var (rules, started))
        {
            Record(machine, GuardRules.Start(state));
            machine.Guard = (new GuardRules(), _now);
            if (machine.State.Phase == RolloutPhase.Trying)
            {
                machine.HasRelease = true;
                Restart(machine, restarts: 0);
            }
        }
        else
        {
            bool isBlind = fault == RolloutFault.GuardMissesHangs && state.Phase == RolloutPhase.Upgraded;
            var look = new GuardLook(ServiceOf(machine), $"{machine.Started}", isBlind ? null : SymptomOf(machine));
            rules = rules.See(look, _now - started);
            machine.Guard = (rules, started);
            UpgradeState next = rules.Judge(state, _now - started);
            bool isFull = FlawOf(machine) == ReleaseFlaw.FillsTheDisk && next != state;
            Record(machine, isFull ? GuardRules.WithoutRecord(state, next) : next);
        }
    }

    private UnitActivity ServiceOf(RolloutMachine machine) => FlawOf(machine) == ReleaseFlaw.Exits
        ? new("inactive", false, 0) { HasExitedUnasked = fault != RolloutFault.ExitPassesForAStop }
        : new(_now > machine.Started ? "active" : "activating", false, machine.Restarts);

    private void Follow(RolloutMachine machine)
    {
        RolloutOrder order = _plan.OrderFor(machine.Name);
        if (fault == RolloutFault.NoSecondTurn)
        {
            order = order with { Retries = 0 };
        }

        if (machine.State is { } known)
        {
            Record(machine, UpgradeRules.Follow(order, known, Date));
        }

        switch (UpgradeRules.Choose(order, machine.State), machine.State)
        {
            case (UpgradeStep.Prepare, _):
                Record(machine, new UpgradeState(order.Release, RolloutPhase.Checked, "keelson", "data"));
                break;
            case (UpgradeStep.Begin, { } state):
                Record(machine, state with { Phase = RolloutPhase.Trying });
                break;
            case (UpgradeStep.EndGuard or UpgradeStep.Finish, { } state):
                Record(machine, state.End());
                break;
        }
    }

    private void Drive(RolloutMachine master)
    {
        if (master.Role != MachineRole.Master || !_plan.IsActive)
        {
            return;
        }

        if (master.Driver is not { } driver || !ReferenceEquals(driver.Plan, _plan))
        {
            var judge = new RolloutJudge(_plan, nodes => Task.FromResult(Examine(master, nodes)));
            master.Driver = driver = (_plan, _now, judge);
        }

        MachineFacts facts = Survey(master, RolloutDriver.ChooseNodes(_plan), _plan.Turn.Contains);
        if (driver.Judge.NextAsync(facts, _now - driver.Since).GetAwaiter().GetResult() is { } next)
        {
            Store(fault == RolloutFault.NoBaseline && next.Known is not null ? next with { Known = [] } : next);
        }
    }
}
