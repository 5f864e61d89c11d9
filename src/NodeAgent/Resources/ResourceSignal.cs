namespace Keelson.NodeAgent.Resources;

/// <summary>How much of a resource the node has left, in bytes.</summary>
/// <param name="Name">"memory.available", "nodefs.available" or "imagefs.available".</param>
internal readonly record struct ResourceSignal(string Name, long Available, long Capacity);
