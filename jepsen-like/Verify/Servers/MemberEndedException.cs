namespace Keelson.Chaos.Servers;

/// <summary>A member exited on its own. The message has the reason that it printed.</summary>
internal sealed class MemberEndedException(string message) : Exception(message);
