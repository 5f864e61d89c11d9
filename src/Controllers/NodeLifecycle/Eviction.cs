namespace Keelson.Controllers.NodeLifecycle;

/// <summary>Whether pods may be evicted from a node that is not ready.</summary>
internal enum Eviction
{
    /// <summary>The node has to wait, unless eviction has already started.</summary>
    Later,

    /// <summary>The rate limit allows this node's eviction now.</summary>
    Now,

    /// <summary>
    /// No node is ready: most likely this process is cut off from them, and no node could take the pods.
    /// </summary>
    Never,
}
