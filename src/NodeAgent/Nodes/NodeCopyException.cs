namespace Keelson.NodeAgent.Nodes;

/// <summary>Another machine runs as this node, with the same certificate. Starting again does not help.</summary>
internal sealed class NodeCopyException(string node) : Exception(
    $"another machine is running as the node {node}, so this one has stopped: its disk is probably a copy of that "
    + "machine's")
{
    public const string Advice = "to make it a new node, give it a host name of its own, run `keelson leave --force` "
        + "on it, and then the line that `keelson token create` prints on a master";
}
