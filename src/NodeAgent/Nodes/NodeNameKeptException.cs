namespace Keelson.NodeAgent.Nodes;

/// <summary>
/// The node's name may belong to an autonomous machine that is offline. Starting again helps once an operator has
/// decided.
/// </summary>
internal sealed class NodeNameKeptException(string message) : IOException(message);
