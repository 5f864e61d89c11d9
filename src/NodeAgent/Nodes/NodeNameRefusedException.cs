namespace Keelson.NodeAgent.Nodes;

/// <summary>The masters give a joining machine no certificate, because another machine has its name.</summary>
internal sealed class NodeNameRefusedException(string message, Exception cause) : IOException(message, cause);
