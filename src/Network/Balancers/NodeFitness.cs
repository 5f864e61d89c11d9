namespace Keelson.Network.Balancers;

/// <summary>How well a node suits a load balancer's address, from best to worst.</summary>
internal enum NodeFitness
{
    Ready,

    /// <summary>The node is unschedulable, as at the start of a drain.</summary>
    Cordoned,

    /// <summary>The node may only have lost the API server, and is better than no node.</summary>
    NotReady,
}
