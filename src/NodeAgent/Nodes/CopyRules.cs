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
    public static NameClaim OnStart(Node registered, NodeSystemInfo own) => registered switch
    {
        _ when !HasOtherBoot(registered, own) => NameClaim.Take,
        _ when NodeStates.IsAutonomous(registered) && !HasSameHardware(registered, own) => NameClaim.Wait,
        _ when NodeStates.IsReady(registered) => NameClaim.Listen,
        _ => NameClaim.Take,
    };

    /// <summary>
    /// On the same hardware, the Lease's last renewal is a time of this machine's own clock. The silence since then
    /// counts, so a machine that boots after a crash hardly waits.
    /// </summary>
    /// <param name="silence">The time since that renewal.</param>
    public static TimeSpan ListeningTimeOf(Node registered, NodeSystemInfo own, TimeSpan silence) =>
        HasSameHardware(registered, own) && silence > TimeSpan.Zero ? ListeningTime - silence : ListeningTime;

    /// <param name="registered">The Node as an agent finds it that has registered before.</param>
    public static NameClaim OnHeartbeat(Node registered, NodeSystemInfo own) =>
        CopiesOf(registered).Contains(own.BootID) ? NameClaim.Yield
        : HasOtherBoot(registered, own) ? NameClaim.Defend
        : NameClaim.Take;

    /// <summary>The Node with the boot in its status marked as a copy.</summary>
    public static Node MarkCopy(Node registered)
    {
        Node marked = registered.Clone();
        (marked.Metadata.Annotations ??= [])[Annotation] =
            string.Join(',', CopiesOf(registered).Union([registered.Status.NodeInfo.BootID]).TakeLast(CopiesMax));
        return marked;
    }

    /// <summary>For a former copy that takes the name of an original that is gone. Null if it is not marked.</summary>
    public static Node? Unmark(Node registered, NodeSystemInfo own)
    {
        if (!CopiesOf(registered).Contains(own.BootID))
        {
            return null;
        }

        Node unmarked = registered.Clone();
        unmarked.Metadata.Annotations![Annotation] = string.Join(',', CopiesOf(registered).Except([own.BootID]));
        return unmarked;
    }

    private static bool HasOtherBoot(Node node, NodeSystemInfo own) =>
        node.Status.NodeInfo.BootID is { Length: > 0 } boot && own.BootID.Length > 0 && boot != own.BootID;

    private static bool HasSameHardware(Node node, NodeSystemInfo own) =>
        node.Status.NodeInfo.MachineID == own.MachineID && node.Status.NodeInfo.SystemUUID == own.SystemUUID;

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

    /// <summary>
    /// Listen until the other machine reports or an operator decides, since an autonomous node runs while it is silent.
    /// </summary>
    Wait,

    /// <summary>Mark the other boot as a copy, and then report.</summary>
    Defend,

    /// <summary>Stop, because another machine is that node.</summary>
    Yield,
}
