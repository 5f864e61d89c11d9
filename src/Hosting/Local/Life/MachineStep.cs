namespace Keelson.Hosting.Local.Life;

/// <summary>What a start or a command has to do next.</summary>
/// <param name="Message">Why it is refused, or what the step is for.</param>
internal readonly record struct MachineStep(MachineAction Action, string Message = "")
{
    /// <summary>Whether it finishes or undoes an interrupted operation.</summary>
    public bool Mends => Action is MachineAction.UndoExchange or MachineAction.FinishLeaving;

    /// <summary>Whether the command ends with the message after mending, instead of asking again.</summary>
    public bool ThenEnds { get; init; }
}

internal enum MachineAction
{
    /// <summary>Nothing stands in the command's way.</summary>
    Proceed,

    /// <summary>It ends with the message, and changes nothing.</summary>
    Refuse,

    /// <summary>Put the former state back.</summary>
    UndoExchange,

    /// <summary>Delete what is left of the store and the keys.</summary>
    FinishLeaving,

    /// <summary>Serve nothing, and wait for the restore that holds the machine.</summary>
    WaitForRestore,

    /// <summary>Set the state aside before joining.</summary>
    SetAside,
}
