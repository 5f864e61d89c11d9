using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>A claim as it was at a time, and the volume that it named.</summary>
/// <param name="IsUnproven">
/// The volume was provisioned, but nothing shows that this claim had its data. A tenant can name the volume of the
/// namespace's former tenant, and must not get that data because an administrator brings the claim back.
/// </param>
internal sealed record PastClaim(ChangedObject Changed, string Volume, bool IsUnproven)
{
    public bool IsProvisioned => Volume.StartsWith(NodeDirectories.VolumePrefix, StringComparison.Ordinal);

    /// <summary>The proof is the claim's UID in the volume's name, or the mark. A tenant can write neither.</summary>
    public static PastClaim Of(ChangedObject changed, JsonObject value, string volume)
    {
        bool isProven = volume == NodeDirectories.VolumePrefix + UidOf(value)
            || value["metadata"]?["annotations"]?[NodeDirectories.RecoveryAnnotation]?.ToString() == "true";
        var claim = new PastClaim(changed, volume, IsUnproven: false);
        return claim with { IsUnproven = claim.IsProvisioned && !isProven };
    }

    public static string UidOf(JsonObject value) => $"{value["metadata"]?["uid"]}";

    public static string VolumeOf(JsonObject value) => $"{value["spec"]?["volumeName"]}";
}
