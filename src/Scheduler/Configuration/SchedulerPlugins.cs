namespace Keelson.Scheduler.Configuration;

/// <summary>The plugins of kube-scheduler that filter or score nodes, by their names there.</summary>
[Flags]
internal enum SchedulerPlugins
{
    None = 0,
    NodeUnschedulable = 1 << 0,
    TaintToleration = 1 << 1,
    NodeAffinity = 1 << 2,
    NodePorts = 1 << 3,
    NodeResourcesFit = 1 << 4,
    VolumeRestrictions = 1 << 5,
    NodeVolumeLimits = 1 << 6,
    VolumeBinding = 1 << 7,
    VolumeZone = 1 << 8,
    PodTopologySpread = 1 << 9,
    InterPodAffinity = 1 << 10,
    DynamicResources = 1 << 11,
    NodeResourcesBalancedAllocation = 1 << 12,
    ImageLocality = 1 << 13,
}
