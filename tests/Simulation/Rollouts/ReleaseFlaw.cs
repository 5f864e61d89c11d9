namespace Keelson.Simulation.Rollouts;

/// <summary>What a release does once it has run on a machine for a time, which may be zero.</summary>
public enum ReleaseFlaw
{
    None,
    Crashes,
    Exits,
    Hangs,
    RebootsTheMachine,
    CutsThePodNetwork,
    CutsTheMachineOff,
    FillsTheDisk,
    FillsTheDiskAndCrashes,
    GivesNoReport,
    FailsItsNode,
    LosesItsVote,
    BreaksTheApi,
    StopsTheScheduler,
    LocksNodesOut,
}
