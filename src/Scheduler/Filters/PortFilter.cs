using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Pods;

namespace Keelson.Scheduler.Filters;

/// <summary>Upstream's NodePorts: the pod's host ports must be free.</summary>
internal sealed class PortFilter(PodNeeds needs, NodeTable nodes) : NodeFilter
{
    public override bool IsLocal => true;

    public override bool Admits(int node) => !nodes.Pods[node].Exists(Conflicts);

    public override IEnumerable<string> Explain(int node) =>
        ["node(s) didn't have free ports for the requested pod ports"];

    private bool Conflicts(PodRow pod) =>
        Array.Exists(pod.Profile.Needs.Ports, taken => Array.Exists(needs.Ports, taken.Conflicts));
}
