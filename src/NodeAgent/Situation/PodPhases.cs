namespace Keelson.NodeAgent.Situation;

/// <summary>Values of a pod's phase.</summary>
internal static class PodPhases
{
    public const string Pending = "Pending";
    public const string Running = "Running";
    public const string Succeeded = "Succeeded";
    public const string Failed = "Failed";
}
