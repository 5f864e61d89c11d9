namespace Keelson.NodeAgent.Nodes;

/// <summary>
/// Decides between two machines that have the same node's certificate, because one runs a copy of the other's disk
/// (decision 57). The machine that was running first keeps the name.
/// </summary>
/// <remarks>
/// A starting agent cannot know whether the boot in the Node's status is its own machine's last one. It takes the name
/// unless that boot shows a sign of life. A running agent does know that every other boot is not its successor, so it
/// marks that boot as a copy and takes the name back.
/// </remarks>
internal static class CopyRules
{
    /// <summary>The boot IDs of copies, separated by commas.</summary>
    public const string Annotation = "node.keelson/copies";

    /// <summary>Two heartbeats, and time for a slow one.</summary>
    public static readonly TimeSpan ListeningTime = TimeSpan.FromSeconds(25);

    private const int CopiesMax = 16;

    /// <param name="registered">The Node as a starting agent finds it.</param>
    /// <param name="addresses">The agent's own.</param>
    public static NameClaim OnStart(Node registered, NodeSystemInfo own, IReadOnlyList<string> addresses)
    {
        NodeStatus status = registered.Status;
        bool isReady =
            status.Conditions?.Exists(static condition => condition is { Type: "Ready", Status: "True" }) == true;
        // An ordinary reboot must not wait. If this is a copy after all, the original says so at its next heartbeat.
        bool looksLikeReboot = status.NodeInfo.MachineID == own.MachineID
            && status.NodeInfo.SystemUUID == own.SystemUUID
            && status.Addresses?.Exists(address => addresses.Contains(address.Address)) == true;
        return OnHeartbeat(registered, own) switch
        {
            NameClaim.Defend => isReady && !looksLikeReboot ? NameClaim.Listen : NameClaim.Take,
            var other => other,
        };
    }

    /// <param name="registered">The Node as an agent finds it that has registered before.</param>
    public static NameClaim OnHeartbeat(Node registered, NodeSystemInfo own) =>
        CopiesOf(registered).Contains(own.BootID) ? NameClaim.Yield
        : registered.Status.NodeInfo.BootID is { Length: > 0 } boot && own.BootID.Length > 0 && boot != own.BootID
            ? NameClaim.Defend
        : NameClaim.Take;

    /// <summary>The Node with the boot in its status marked as a copy.</summary>
    public static Node MarkCopy(Node registered)
    {
        Node marked = registered.Clone();
        (marked.Metadata.Annotations ??= [])[Annotation] =
            string.Join(',', CopiesOf(registered).Union([registered.Status.NodeInfo.BootID]).TakeLast(CopiesMax));
        return marked;
    }

    private static string[] CopiesOf(Node node) =>
        node.Metadata.Annotations?.GetValueOrDefault(Annotation)
            ?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];
}

/// <summary>What an agent does about its node's name.</summary>
internal enum NameClaim
{
    /// <summary>Report as that node.</summary>
    Take,

    /// <summary>Yield if the node's Lease is renewed within the listening time, and otherwise take the name.</summary>
    Listen,

    /// <summary>Mark the other boot as a copy, and then report.</summary>
    Defend,

    /// <summary>Stop, because another machine is that node.</summary>
    Yield,
}
