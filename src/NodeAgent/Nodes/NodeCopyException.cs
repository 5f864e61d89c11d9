namespace Keelson.NodeAgent.Nodes;

/// <summary>Another machine runs as this node, with the same certificate. Starting again does not help.</summary>
internal sealed class NodeCopyException(string message) : Exception(message);
