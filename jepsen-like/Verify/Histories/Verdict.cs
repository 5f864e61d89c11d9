namespace Keelson.Chaos.Histories;

/// <summary>How a history ended.</summary>
internal enum Verdict
{
    Passed,

    /// <summary>An acknowledged write is gone that no step gave up.</summary>
    LostWrite,

    /// <summary>A machine had writes that were given up, and they are not kept or no metric says so.</summary>
    UnnamedLoss,

    /// <summary>Two groups took writes under one generation, or one went on beside its real cluster.</summary>
    TwoGroups,

    /// <summary>A machine is not back, and has printed no command that works.</summary>
    NotBack,

    /// <summary>A machine that a person removed is back without a command.</summary>
    RemovedIsBack,

    /// <summary>Two clusters share an address and one raises no alarm, or the alarm outlasts its cause.</summary>
    WrongAlarm,

    /// <summary>A command or a request of the operator failed.</summary>
    Refused,
}
