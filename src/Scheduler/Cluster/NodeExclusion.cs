namespace Keelson.Scheduler.Cluster;

/// <summary>Why a node is ruled out for a pod, regardless of the pods on it.</summary>
[Flags]
internal enum NodeExclusion : byte
{
    None = 0,
    Missing = 1,
    Cordoned = 2,
    Taint = 4,
    Selector = 8,
    Profile = 16,
    Feature = 32,
}
