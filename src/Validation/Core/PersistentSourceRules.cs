using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>
/// Sources of persistent volumes (kubernetes, pkg/apis/core/validation: ValidatePersistentVolumeSpec).
/// </summary>
internal static class PersistentSourceRules
{
    /// <param name="field">The path of the spec.</param>
    public static void Check(PersistentVolumeSpec spec, string name, FieldPath field, FieldFaults errors)
    {
        var type = new OneOf(field, "may not specify more than 1 volume type", errors);
        // In upstream's order, because the second source is reported.
        CheckFirst(spec, field, type, errors);
        if (type.Takes(spec.Iscsi, "iscsi"))
        {
            CheckIscsi(spec.Iscsi, name, field.Child("iscsi"), errors);
        }

        CheckNext(spec, field, type, errors);
        CheckLast(spec, field, type, errors);
        if (!type.IsTaken)
        {
            errors.Required(field, "must specify a volume type");
        }
    }

    /// <summary>A copy with only the volume's source.</summary>
    public static PersistentVolumeSpec OnlySource(PersistentVolumeSpec spec)
    {
        PersistentVolumeSpec source = spec.Clone();
        source.Capacity = null;
        source.AccessModes = null;
        source.ClaimRef = null;
        source.PersistentVolumeReclaimPolicy = "";
        source.StorageClassName = "";
        source.MountOptions = null;
        source.VolumeMode = null;
        source.NodeAffinity = null;
        source.VolumeAttributesClassName = null;
        return source;
    }

    private static void CheckFirst(PersistentVolumeSpec spec, FieldPath field, OneOf type, FieldFaults errors)
    {
        if (type.Takes(spec.HostPath, "hostPath"))
        {
            VolumeSourceRules.Check(spec.HostPath, field.Child("hostPath"), errors);
        }

        if (type.Takes(spec.GcePersistentDisk, "gcePersistentDisk"))
        {
            ProviderVolumeRules.Check(spec.GcePersistentDisk, field, errors);
        }

        if (type.Takes(spec.AwsElasticBlockStore, "awsElasticBlockStore"))
        {
            ProviderVolumeRules.Check(spec.AwsElasticBlockStore, field, errors);
        }

        if (type.Takes(spec.Glusterfs, "glusterfs") && spec.Glusterfs.EndpointsNamespace is { } place)
        {
            errors.InvalidIf(
                field.Child("glusterfs").Child("endpointsNamespace"),
                place,
                place.Length == 0 ? ["if the endpointnamespace is set, it must be a valid namespace name"]
                    : Names.FaultsOfDnsLabel(place));
        }

        if (type.Takes(spec.Flocker, "flocker"))
        {
            VolumeSourceRules.Check(spec.Flocker, field.Child("flocker"), errors);
        }

        if (type.Takes(spec.Nfs, "nfs"))
        {
            VolumeSourceRules.Check(spec.Nfs, field.Child("nfs"), errors);
        }

        _ = type.Takes(spec.Rbd, "rbd");
        if (type.Takes(spec.Quobyte, "quobyte"))
        {
            ProviderVolumeRules.Check(spec.Quobyte, field, errors);
        }

        _ = type.Takes(spec.Cephfs, "cephFS");
    }

    private static void CheckNext(PersistentVolumeSpec spec, FieldPath field, OneOf type, FieldFaults errors)
    {
        if (type.Takes(spec.Cinder, "cinder"))
        {
            ProviderVolumeRules.CheckSecret(
                spec.Cinder.SecretRef?.Name, spec.Cinder.SecretRef?.Namespace, field.Child("cinder"), errors);
        }

        if (type.Takes(spec.Fc, "fc"))
        {
            VolumeSourceRules.Check(spec.Fc, field.Child("fc"), errors);
        }

        // Upstream allows a flexVolume beside an earlier source.
        if (spec.FlexVolume is not null && (type.IsTaken || type.Takes(spec.FlexVolume, "flexVolume")))
        {
            VolumeSourceRules.CheckFlexOptions(spec.FlexVolume.Options, field.Child("flexVolume"), errors);
        }

        if (type.Takes(spec.AzureFile, "azureFile") && spec.AzureFile.SecretNamespace is "")
        {
            errors.Required(field.Child("azureFile").Child("secretNamespace"));
        }

        _ = type.Takes(spec.VsphereVolume, "vsphereVolume");
        _ = type.Takes(spec.PhotonPersistentDisk, "photonPersistentDisk");
        _ = type.Takes(spec.PortworxVolume, "portworxVolume");
        if (type.Takes(spec.AzureDisk, "azureDisk"))
        {
            VolumeSourceRules.Check(spec.AzureDisk, field.Child("azureDisk"), errors);
        }
    }

    private static void CheckLast(PersistentVolumeSpec spec, FieldPath field, OneOf type, FieldFaults errors)
    {
        _ = type.Takes(spec.ScaleIO, "scaleIO");
        if (type.Takes(spec.Local, "local"))
        {
            PathRules.CheckNoBacksteps(spec.Local.Path, field.Child("local").Child("path"), errors);
            if (spec.NodeAffinity is null)
            {
                errors.Required(field.Child("nodeAffinity"), "Local volume requires node affinity");
            }
        }

        if (type.Takes(spec.Storageos, "storageos"))
        {
            FieldPath place = field.Child("storageos");
            ProviderVolumeRules.CheckStorageOs(
                spec.Storageos.VolumeName, spec.Storageos.VolumeNamespace, place, errors);
            ProviderVolumeRules.CheckSecret(
                spec.Storageos.SecretRef?.Name, spec.Storageos.SecretRef?.Namespace, place, errors);
        }

        if (type.Takes(spec.Csi, "csi"))
        {
            CheckCsi(spec.Csi, field.Child("csi"), errors);
        }
    }

    private static void CheckIscsi(
        ISCSIPersistentVolumeSource source, string volumeName, FieldPath field, FieldFaults errors)
    {
        const string Detail = "must be valid format";
        if (source.InitiatorName is not null)
        {
            errors.InvalidIf(
                field.Child("targetportal"),
                source.TargetPortal,
                VolumeSourceRules.ValidatePortal(volumeName, source.TargetPortal));
        }

        if (source.Iqn.Length > 0)
        {
            VolumeSourceRules.CheckQualifiedName(source.Iqn, field.Child("iqn"), errors, Detail);
        }

        VolumeSourceRules.CheckLun(source.Lun, field, errors);
        if ((source.ChapAuthDiscovery || source.ChapAuthSession) && source.SecretRef is null)
        {
            errors.Required(field.Child("secretRef"));
        }

        ProviderVolumeRules.CheckSecret(source.SecretRef?.Name, null, field, errors);
        if (source.InitiatorName is { } name)
        {
            VolumeSourceRules.CheckQualifiedName(name, field.Child("initiatorname"), errors, Detail);
        }
    }

    private static void CheckCsi(CSIPersistentVolumeSource source, FieldPath field, FieldFaults errors)
    {
        VolumeSourceRules.CheckDriver(source.Driver, field.Child("driver"), errors);
        CheckSecret(source.ControllerPublishSecretRef, field.Child("controllerPublishSecretRef"), errors);
        CheckSecret(source.ControllerExpandSecretRef, field.Child("controllerExpandSecretRef"), errors);
        CheckSecret(source.NodePublishSecretRef, field.Child("nodePublishSecretRef"), errors);
        CheckSecret(source.NodeExpandSecretRef, field.Child("nodeExpandSecretRef"), errors);
    }

    /// <summary>Persistent volumes have no namespace, so the reference needs one.</summary>
    private static void CheckSecret(SecretReference? secret, FieldPath field, FieldFaults errors)
    {
        if (secret is null)
        {
            return;
        }

        if (secret.Name.Length == 0)
        {
            errors.Required(field.Child("name"));
        }
        else
        {
            errors.InvalidIf(field.Child("name"), secret.Name, Names.FaultsOfSubdomain(secret.Name));
        }

        if (secret.Namespace.Length == 0)
        {
            errors.Required(field.Child("namespace"));
        }
        else
        {
            errors.InvalidIf(field.Child("namespace"), secret.Namespace, Names.FaultsOfDnsLabel(secret.Namespace));
        }
    }
}
