namespace Keelson.NodeAgent;

/// <summary>Who asks a node for logs, programs or ports.</summary>
/// <param name="Name">As the API server knows the user.</param>
public sealed record NodeCaller(string Name, IReadOnlyList<string> Groups);
