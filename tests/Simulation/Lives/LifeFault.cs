using Keelson.Hosting.Local.Life;

namespace Keelson.Simulation.Lives;

/// <summary>A planted bug, which the run must find.</summary>
public enum LifeFault
{
    None,
    ExchangeNotUndone,
    LeavingNotFinished,
    StartFoundsAfterMending,
    JoiningIgnored,
    LostStoreIgnored,
    HoldIgnored,
    ForcesWithoutStore,
    RejoinsTwice,
    AdviceFails,
    ExchangeDeletes,
    LeavingKeepsStore,
    MastersNotReleased,
}

internal static class PlantedRules
{
    /// <summary>The shipped rules, with the fault if it is one of theirs.</summary>
    public static MachineStep Decide(LifeFault fault, MachineRecord record, MachineSigns signs, MachineCommand command)
    {
        MachineRecord seen = (fault, record.Stage) switch
        {
            (LifeFault.ExchangeNotUndone, _) => record with { Exchange = null, HasHadStore = false },
            (LifeFault.LeavingNotFinished, MachineStage.Leaving) => new() { Membership = record.Membership },
            (LifeFault.JoiningIgnored, MachineStage.Joining) => record with { Stage = MachineStage.Settled },
            (LifeFault.LostStoreIgnored, _) => record with { HasHadStore = false },
            (LifeFault.HoldIgnored, _) => record with { Holds = null },
            (LifeFault.RejoinsTwice, _) => record with { UsedTokens = null },
            _ => record,
        };
        bool seesStore = signs.HasStore || (fault == LifeFault.ForcesWithoutStore && command is MachineCommand.Force);
        MachineStep step = MachineRules.Decide(seen, signs with { HasStore = seesStore }, command);
        return (fault, step.Action) switch
        {
            (LifeFault.StartFoundsAfterMending, _) => step with { ThenEnds = false },
            (LifeFault.AdviceFails, MachineAction.Refuse) => step with { Message = "run `keelson status`" },
            _ => step,
        };
    }
}
