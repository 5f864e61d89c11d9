namespace Keelson.NodeAgent.Resources;

/// <summary>How much of a resource the node has left: bytes, inodes or process IDs.</summary>
/// <param name="Name">One of <see cref="EvictionThreshold"/>'s, such as "memory.available".</param>
internal readonly record struct ResourceSignal(string Name, long Available, long Capacity);
