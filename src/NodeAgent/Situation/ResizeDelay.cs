namespace Keelson.NodeAgent.Situation;

/// <summary>Why a pod does not get the resources that its spec asks for now.</summary>
/// <param name="Reason">For the condition PodResizePending.</param>
/// <param name="Message">In a sentence.</param>
internal sealed record ResizeDelay(string Reason, string Message)
{
    /// <summary>The node is too small.</summary>
    public const string Infeasible = "Infeasible";

    /// <summary>Other pods have what is needed.</summary>
    public const string Deferred = "Deferred";
}
