namespace Keelson.Controllers.Storage;

/// <summary>Who makes the volumes of a class.</summary>
internal static class Provisioners
{
    /// <summary>On a claim: this provisioner shall make its volume.</summary>
    public const string Annotation = "volume.kubernetes.io/storage-provisioner";

    /// <inheritdoc cref="Annotation"/>
    public const string OldAnnotation = "volume.beta.kubernetes.io/storage-provisioner";

    /// <summary>The CSI driver that stands in for a provisioner that was part of Kubernetes.</summary>
    public const string MigratedAnnotation = "pv.kubernetes.io/migrated-to";

    /// <summary>
    /// The external provisioner for a name; for a former in-tree provisioner, its CSI driver (csi-translation-lib,
    /// plugins); null if there is none.
    /// </summary>
    public static string? ProgramOf(string provisioner) => provisioner switch
    {
        "kubernetes.io/aws-ebs" => "ebs.csi.aws.com",
        "kubernetes.io/azure-disk" => "disk.csi.azure.com",
        "kubernetes.io/azure-file" => "file.csi.azure.com",
        "kubernetes.io/cinder" => "cinder.csi.openstack.org",
        "kubernetes.io/gce-pd" => "pd.csi.storage.gke.io",
        "kubernetes.io/portworx-volume" => "pxd.portworx.com",
        "kubernetes.io/vsphere-volume" => "csi.vsphere.vmware.com",
        _ => provisioner.StartsWith("kubernetes.io/", StringComparison.Ordinal) ? null : provisioner,
    };
}
