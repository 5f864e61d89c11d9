namespace Keelson.Simulation.Rollouts;

/// <summary>A planted bug, which the promises of <see cref="RolloutRun"/> must find.</summary>
public enum RolloutFault
{
    None,

    /// <summary>The guards end with the last turn.</summary>
    NoWatch,

    /// <summary>The masters do not ask the diagnosis.</summary>
    NoDiagnosis,

    /// <summary>A guard notices only restarts after its turn.</summary>
    GuardMissesHangs,

    /// <summary>A guard takes every exit with success for a stop that somebody has asked for.</summary>
    ExitPassesForAStop,

    /// <summary>A guard that goes back always blames the release.</summary>
    EveryReturnBlames,

    /// <summary>Problems that were there before count as new.</summary>
    NoBaseline,

    /// <summary>The watch examines the same few nodes throughout.</summary>
    OnlyWitnesses,

    /// <summary>A node stays as it is when the masters doubt it, so a fault of its own seems to come twice.</summary>
    NoSecondTurn,
}
