namespace Keelson.NodeAgent.Planning;

/// <summary>How far a pod's init containers have come.</summary>
internal enum InitProgress
{
    InProgress,

    /// <summary>The main containers may run.</summary>
    Done,
}
