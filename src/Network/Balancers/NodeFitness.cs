namespace Keelson.Network.Balancers;

/// <summary>How well a node suits a load balancer's address, from best to worst.</summary>
internal enum NodeFitness
{
    Ready,

    /// <summary>A drain begins with this.</summary>
    Cordoned,

    /// <summary>It may only have lost the API server, and is better than no node.</summary>
    NotReady,
}
