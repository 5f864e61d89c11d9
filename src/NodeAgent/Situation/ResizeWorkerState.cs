namespace Keelson.NodeAgent.Situation;

/// <summary>How far a change of a pod's resources has come.</summary>
internal sealed record ResizeWorkerState
{
    /// <summary>Why the node has not granted the change; null if it has, or if there is none.</summary>
    public ResizeDelay? Delay { get; init; }

    /// <summary>The change was granted, and its completion has not been announced.</summary>
    public bool IsInProgress { get; init; }

    /// <summary>Why the containers could not be changed; null if they could.</summary>
    public StartError? Error { get; init; }
}
