using Keelson.Client.Machines;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Machines;

/// <summary>
/// Decides which machine has a node's name, and how each event changes the name's record (decision 57).
/// </summary>
/// <remarks>
/// Until a machine has lost the name, every certificate of the CA counts. So the nodes of earlier releases need no
/// record, and a restore that forgets a renewal shuts no node out.
/// </remarks>
internal static class NameRules
{
    /// <summary>How many certificates a renewal keeps that are newer than the one that asked.</summary>
    private const int KeptMax = 6;

    /// <param name="certificate">Its hash.</param>
    public static bool Admits(KnownMachine machine, string certificate) =>
        machine.ShutOutAfter is null || machine.Certificates.Contains(certificate);

    /// <summary>
    /// Whether the holder of a refused certificate is told to stop its pods. A certificate that is newer than the
    /// record may be the rightful one, whose issue a restore has undone.
    /// </summary>
    /// <param name="issuedAt">When the refused certificate became valid.</param>
    public static bool ProvesRemoval(KnownMachine machine, DateTimeOffset issuedAt) => issuedAt <= machine.IssuedAt;

    /// <summary>
    /// Whether an admitted certificate that has expired can still get a new one. Only the latest certificates of an
    /// autonomous node can, because nobody is expected to log in there.
    /// </summary>
    /// <param name="node">Null if there is none.</param>
    public static bool MayRenewExpired(KnownMachine machine, Node? node, string certificate) =>
        (node is null ? machine.WasAutonomous : NodeStates.IsAutonomous(node))
        && (machine.Certificates.Count == 0 || machine.Certificates.Contains(certificate));

    public static bool IsMaster(Node node) => node.Metadata.Labels?.ContainsKey(WellKnown.MasterLabel) == true;

    /// <summary>Whether a node runs, so that a join token cannot take its name.</summary>
    /// <param name="lease">Null if the node has none.</param>
    public static bool IsRunning(Node node, Lease? lease, DateTimeOffset now) =>
        NodeStates.IsReady(node)
        && lease?.Spec is { RenewTime: { } renewed, LeaseDurationSeconds: { } seconds }
        && now - renewed < TimeSpan.FromSeconds(seconds);

    /// <summary>
    /// The certificate that asked stays, because the node may fail to save the new one. So do newer ones: a copy of an
    /// old disk must not shut the original out.
    /// </summary>
    /// <param name="former">The hash of the certificate that asked; null if an administrator has asked.</param>
    public static KnownMachine Renew(KnownMachine machine, NodeCertificate issued, string? former) => machine with
    {
        Certificates =
        [
            issued.Hash,
            .. machine.Certificates.TakeWhile(hash => hash != former).Take(KeptMax),
            .. former is null ? [] : (string[])[former],
        ],
        IssuedAt = issued.IssuedAt,
        IsRemoved = false,
    };

    /// <summary>A machine joins with a token. Whichever machine had the name before loses it.</summary>
    /// <param name="hasNode">Whether there is a Node with the name.</param>
    /// <param name="revision">The store's.</param>
    public static KnownMachine Join(KnownMachine machine, NodeCertificate issued, bool hasNode, long revision) =>
        machine with
        {
            Certificates = [issued.Hash],
            IssuedAt = issued.IssuedAt,
            IsRemoved = false,
            ShutOutAfter = !machine.IsRemoved && (hasNode || machine is not { Certificates: [], DeletedNode: null })
                ? revision
                : machine.ShutOutAfter,
        };

    /// <summary>
    /// The machine of a deleted Node may still run pods, and may come back. A cloud's machines are the exception: their
    /// Nodes are deleted when they end, and their names never return.
    /// </summary>
    public static KnownMachine Delete(KnownMachine machine, Node node) => machine with
    {
        DeletedNode = node.Metadata.Uid,
        WasAutonomous = NodeStates.IsAutonomous(node),
        PodRanges = node.Spec.PodCIDRs is { Count: > 0 } ranges ? ranges : machine.PodRanges,
        HoldsRanges = !machine.IsRemoved && node.Spec.ProviderID.Length == 0,
    };

    /// <param name="revision">The store's.</param>
    /// <param name="issuedAt">When a certificate would become valid that was issued now.</param>
    public static KnownMachine Remove(KnownMachine machine, long revision, DateTimeOffset issuedAt) => machine with
    {
        Certificates = [],
        IssuedAt = machine.IssuedAt > issuedAt ? machine.IssuedAt : issuedAt,
        ShutOutAfter = revision,
        IsRemoved = true,
        HoldsRanges = false,
    };
}
