using System.Text;
using System.Text.RegularExpressions;
using Keelson.Objects.CoreV1;

namespace Keelson.Validation;

/// <summary>Volume sources of pods and persistent volumes (kubernetes, pkg/apis/core/validation).</summary>
internal static partial class VolumeSourceRules
{
    private const int LunMax = 255;
    private const int PortalLengthMax = 64;
    private const int DriverNameLengthMax = 63;

    public static void Check(HostPathVolumeSource source, FieldPath field, FieldFaults errors)
    {
        if (!errors.Require(field.Child("path"), source.Path))
        {
            errors.Skip(field);
        }

        PathRules.CheckNoBacksteps(source.Path, field.Child("path"), errors);
    }

    public static void Check(NFSVolumeSource source, FieldPath field, FieldFaults errors)
    {
        if (!source.Path.StartsWith('/'))
        {
            errors.Invalid(field.Child("path"), source.Path, "must be an absolute path");
        }
    }

    public static void Check(FCVolumeSource source, FieldPath field, FieldFaults errors)
    {
        bool hasTargets = source.TargetWWNs is { Count: > 0 };
        bool hasIds = source.Wwids is { Count: > 0 };
        if (!hasTargets && !hasIds)
        {
            errors.Required(field.Child("targetWWNs"), "must specify either targetWWNs or wwids, but not both");
        }

        if (hasTargets && hasIds)
        {
            errors.Invalid(
                field.Child("targetWWNs"),
                source.TargetWWNs,
                "targetWWNs and wwids can not be specified simultaneously");
        }

        if (hasTargets && source.Lun is null)
        {
            errors.Required(field.Child("lun"), "lun is required if targetWWNs is specified");
        }
        else if (hasTargets)
        {
            errors.InvalidOutside(field.Child("lun"), source.Lun!.Value, 0, LunMax);
        }
    }

    public static void Check(FlockerVolumeSource source, FieldPath field, FieldFaults errors)
    {
        if (source.DatasetName.Length == 0 && source.DatasetUUID.Length == 0)
        {
            errors.Required(field, "one of datasetName and datasetUUID is required");
        }

        if (source.DatasetName.Length > 0 && source.DatasetUUID.Length > 0)
        {
            errors.Invalid(field, "resource", "datasetName and datasetUUID can not be specified simultaneously");
        }

        if (source.DatasetName.Contains('/', StringComparison.Ordinal))
        {
            errors.Invalid(field.Child("datasetName"), source.DatasetName, "must not contain '/'");
        }
    }

    public static void Check(AzureDiskVolumeSource source, FieldPath field, FieldFaults errors)
    {
        if (source.Kind == "Managed" && !source.DiskURI.StartsWith("/subscriptions/", StringComparison.Ordinal))
        {
            errors.NotSupported(
                field.Child("diskURI"),
                source.DiskURI,
                "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}");
        }
        else if (source.Kind is not (null or "Managed")
            && !source.DiskURI.StartsWith("https://", StringComparison.Ordinal))
        {
            errors.NotSupported(
                field.Child("diskURI"),
                source.DiskURI,
                "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd");
        }
    }

    /// <summary>Options with Kubernetes' own domains are reserved.</summary>
    public static void CheckFlexOptions(Dictionary<string, string>? options, FieldPath field, FieldFaults errors)
    {
        foreach (string key in options?.Keys.ToArray() ?? [])
        {
            string domain = $".{key.Split('/')[0].ToLowerInvariant()}";
            if (domain.EndsWith(".kubernetes.io", StringComparison.Ordinal)
                || domain.EndsWith(".k8s.io", StringComparison.Ordinal))
            {
                errors.Invalid(
                    field.Child("options").Key(key), key, "kubernetes.io and k8s.io namespaces are reserved");
            }
        }
    }

    public static void CheckLun(int lun, FieldPath field, FieldFaults errors) =>
        errors.InvalidOutside(field.Child("lun"), lun, 0, LunMax);

    /// <summary>An iSCSI name (RFC 3721).</summary>
    /// <param name="name">The iSCSI name of a target or an initiator.</param>
    /// <param name="unknown">The message for names in an unknown format.</param>
    public static void CheckQualifiedName(
        string name,
        FieldPath field,
        FieldFaults errors,
        string unknown = "must be valid format starting with iqn, eui, or naa")
    {
        // Upstream's pattern for these may begin anywhere.
        bool isIqn = name.StartsWith("iqn", StringComparison.Ordinal);
        int start = isIqn ? Math.Max(0, name.LastIndexOf("iqn.", StringComparison.Ordinal)) : 0;
        bool isKnown = isIqn
            || name.StartsWith("eui", StringComparison.Ordinal)
            || name.StartsWith("naa", StringComparison.Ordinal);
        if (!isKnown)
        {
            errors.Invalid(field, name, unknown);
        }
        else if (!QualifiedName().IsMatch(name) && !QualifiedName().IsMatch(name.AsSpan(start)))
        {
            errors.Invalid(field, name, "must be valid format");
        }
    }

    /// <summary>The kubelet combines both to an initiator name, which has a maximum length.</summary>
    public static string? ValidatePortal(string volumeName, string portal) =>
        Encoding.UTF8.GetByteCount($"{volumeName}:{portal}") <= PortalLengthMax ? null
        : "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is "
            + "specified.";

    /// <summary>Names of CSI drivers are domains, without regard to case.</summary>
    public static void CheckDriver(string driver, FieldPath field, FieldFaults errors)
    {
        if (driver.Length == 0)
        {
            errors.Required(field);
        }

        errors.LimitLength(field, driver, DriverNameLengthMax);
        errors.InvalidIf(field, driver, Names.FaultsOfSubdomain(driver.ToLowerInvariant()));
    }

    [GeneratedRegex(
        @"^(iqn\.\d{4}-\d{2}\.[A-Za-z0-9.-]+:[^,;*&$|\t\n\f\r ]+|eui.[A-Za-z0-9]{16}|naa.[A-Za-z0-9]{32})\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex QualifiedName();
}
