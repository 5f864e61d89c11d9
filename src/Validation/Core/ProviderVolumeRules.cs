using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>
/// Volumes of storage providers whose drivers were once part of Kubernetes; for pods and persistent volumes
/// (kubernetes, pkg/apis/core/validation).
/// </summary>
internal static class ProviderVolumeRules
{
    private const int PartitionMax = 255;
    private const int TenantLengthMax = 64;
    private const string Pairs = "must be a host:port pair or multiple pairs separated by commas";

    public static void Check(GCEPersistentDiskVolumeSource source, FieldPath volume, FieldFaults errors)
    {
        // Upstream's path has this other name.
        FieldPath field = volume.Child("persistentDisk");
        if (source.PdName.Length == 0)
        {
            errors.Required(field.Child("pdName"));
        }

        CheckPartition(source.Partition, field, errors);
    }

    public static void Check(AWSElasticBlockStoreVolumeSource source, FieldPath volume, FieldFaults errors) =>
        CheckPartition(source.Partition, volume.Child("awsElasticBlockStore"), errors);

    public static void Check(QuobyteVolumeSource source, FieldPath volume, FieldFaults errors)
    {
        FieldPath field = volume.Child("quobyte");
        if (source.Registry.Length == 0)
        {
            errors.Required(field.Child("registry"), Pairs);
        }
        else if (System.Text.Encoding.UTF8.GetByteCount(source.Tenant) > TenantLengthMax)
        {
            errors.Required(
                field.Child("tenant"), $"must be a UUID and may not exceed a length of {TenantLengthMax} characters");
        }
        else if (!source.Registry.Split(',').All(HasPort))
        {
            errors.Invalid(field.Child("registry"), source.Registry, Pairs);
        }
    }

    public static void CheckStorageOs(string name, string ns, FieldPath field, FieldFaults errors)
    {
        if (name.Length > 0)
        {
            errors.InvalidIf(field.Child("volumeName"), name, Names.FaultsOfDnsLabel(name));
        }

        if (ns.Length > 0)
        {
            errors.InvalidIf(field.Child("volumeNamespace"), ns, Names.FaultsOfDnsLabel(ns));
        }
    }

    /// <param name="name">Name of the secret; null if there is none.</param>
    /// <param name="ns">Namespace of the secret; null in a pod, where it is the pod's.</param>
    /// <param name="volume">Path of the volume's source.</param>
    public static void CheckSecret(string? name, string? ns, FieldPath volume, FieldFaults errors)
    {
        if (name?.Length == 0)
        {
            errors.Required(volume.Child("secretRef").Child("name"));
        }

        if (name is not null && ns?.Length == 0)
        {
            errors.Required(volume.Child("secretRef").Child("namespace"));
        }
    }

    /// <summary>Zero is accepted too, contrary to the message.</summary>
    private static void CheckPartition(int partition, FieldPath field, FieldFaults errors)
    {
        if (partition is < 0 or > PartitionMax)
        {
            errors.Invalid(field.Child("partition"), partition, $"must be between 1 and {PartitionMax}, inclusive");
        }
    }

    private static bool HasPort(string pair)
    {
        int colon = pair.LastIndexOf(':');
        return colon >= 0
            && (!pair.AsSpan(0, colon).Contains(':') || (pair.StartsWith('[') && pair[colon - 1] == ']'));
    }
}
