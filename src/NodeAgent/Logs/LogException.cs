namespace Keelson.NodeAgent.Logs;

/// <summary>There is no such log, or not yet; the message is for the user.</summary>
internal sealed class LogException(string message) : Exception(message)
{
    /// <summary>The node has no such pod, or the pod no such container.</summary>
    public bool IsNotFound { get; init; }
}
