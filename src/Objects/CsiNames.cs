using System.Security.Cryptography;
using System.Text;

namespace Keelson.Objects;

/// <summary>
/// What nodes, controllers and the sidecars of drivers call a CSI volume (kubernetes, pkg/volume/csi: GetVolumeName and
/// getAttachmentName).
/// </summary>
internal static class CsiNames
{
    /// <summary>How the names of CSI volumes in a node's status begin.</summary>
    public const string Prefix = "kubernetes.io/csi/";

    /// <summary>In volumesInUse and volumesAttached of a node's status.</summary>
    public static string OfVolume(string driver, string handle) => $"{Prefix}{driver}^{handle}";

    /// <summary>The name of the VolumeAttachment.</summary>
    public static string OfAttachment(string driver, string handle, string node) =>
        "csi-" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(handle + driver + node)));
}
