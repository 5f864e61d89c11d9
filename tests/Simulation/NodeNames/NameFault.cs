namespace Keelson.Simulation.NodeNames;

/// <summary>A planted bug, which the run must find.</summary>
public enum NameFault
{
    None,
    RemovalAdmitsAll,
    SuccessorSharesName,
    RenewalDropsNewer,
    EveryRefusalProvesRemoval,
    RestoreSaysNothing,
    RangeNotHeld,
    CopyNotMarked,
    NewcomerMarks,
}
