namespace Keelson.Simulation.Histories;

/// <summary>Planted bugs that histories must find. Each takes a rule away, at a seam of the production code.</summary>
public enum HistoryCanary
{
    None = 0,

    /// <summary>Handshakes carry no generation, so an old member takes part in a restored cluster.</summary>
    HidesTheGeneration,

    /// <summary>Every restore draws the same generation.</summary>
    RestoreRepeatsAGeneration,

    /// <summary>A forced start stays in the generation that it had.</summary>
    ForceKeepsTheGeneration,

    /// <summary>Reports do not say from which backup a member was restored.</summary>
    HidesTheBackup,

    /// <summary>Handshakes do not say who calls, so a member knows only the addresses in its flags.</summary>
    HidesCallers,

    /// <summary>A member that serves asks nobody, so what it did in silence is never undone.</summary>
    NeverAsksAgain,

    /// <summary>Reports pass off every replacement as a person's removal.</summary>
    DismissesTheReplaced,

    /// <summary>Reports pass off a member that leads alone, from an old disk, as the leader of all.</summary>
    TrustsALoneLeader,

    /// <summary>A member that a person removed asks for a new place unbidden.</summary>
    ReadmitsTheRemoved,

    /// <summary>The directory forgets what peers have shown.</summary>
    ForgetsTheVerdict,

    /// <summary>The directory forgets which entries were committed.</summary>
    ForgetsWhatWasCommitted,

    /// <summary>The command that a stale member prints has no effect.</summary>
    IgnoresRejoin,

    /// <summary>A member that is replaced drops its writes, even if the cluster lacks them.</summary>
    KeepsNothing,

    /// <summary>Reports do not say from which generations a member descends, so an old majority never stops.</summary>
    HidesTheLineage,

    /// <summary>A member that was restored beside its working cluster passes for that cluster's successor.</summary>
    CopyPassesForSuccessor,
}
