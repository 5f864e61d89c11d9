using Keelson.Objects.Tables;
using Keelson.Validation.Cluster;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>The values that kubectl explain lists for a field (kube-openapi, pkg/generators/enum.go).</summary>
internal static class FieldEnums
{
    private const string NamedSignals = "ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR "
        + "QUIT RTMAX RTMIN SEGV STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ";

    private static IEnumerable<string> Signals => NamedSignals.Split(' ')
        .Concat(Enumerable.Range(1, 15).Select(static offset => $"RTMIN+{offset}"))
        .Concat(Enumerable.Range(1, 14).Select(static offset => $"RTMAX-{offset}"))
        .Select(static name => $"SIG{name}")
        .Order(StringComparer.Ordinal);

    /// <summary>Empty if any value will do. Some lists are too long for a line of a description.</summary>
    public static string[] Of(TypeTable type, FieldRow row, FeatureSet features) => (type.Name, row.Name) switch
    {
        ("CertificateSigningRequestSpec", "usages") => CertificateSigningRequestRules.Usages,
        ("DeviceTaint" or "DeviceToleration", "effect") when !features.Has(Feature.DeviceTaintEffectNone) =>
            ["NoExecute", "NoSchedule"],
        ("Lifecycle" or "ContainerStatus", "stopSignal") => [.. Signals],
        ("ResourceQuotaSpec", "scopes") or ("ScopedResourceSelectorRequirement", "scopeName") =>
        [
            "BestEffort", "CrossNamespacePodAffinity", "NotBestEffort", "NotTerminating", "PriorityClass",
            "Terminating", "VolumeAttributesClass",
        ],
        ("PersistentVolumeClaimStatus", "allocatedResourceStatuses") =>
        [
            "ControllerResizeInProgress", "ControllerResizeInfeasible", "NodeResizeInProgress", "NodeResizeInfeasible",
            "NodeResizePending",
        ],
        _ => row.PublishedValues?.Split(',') ?? [],
    };
}
