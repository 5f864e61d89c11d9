using Keelson.Objects.CoreV1;
using static Keelson.ApiServer.Admission.PodSecurity.CheckedPod;

namespace Keelson.ApiServer.Admission.PodSecurity;

/// <summary>What the strictest level asks for beyond the baseline (pod-security-admission, policy).</summary>
internal static class RestrictedControls
{
    /// <summary>Null for each control that is met, or that came after the version.</summary>
    public static Violation?[] Check(CheckedPod pod, int minor)
    {
        bool isLinux = minor < 25 || pod.Spec.Os?.Name != "windows";
        return
        [
            !isLinux || minor < 8 ? null : pod.Find(
                "allowPrivilegeEscalation != false",
                false,
                static context => context?.AllowPrivilegeEscalation != false,
                "must set securityContext.allowPrivilegeEscalation=false"),
            isLinux && minor >= 22 ? Capabilities(pod) : null,
            minor >= 35 ? BaselineControls.ProcMount(pod) : null,
            Volumes(pod.Spec),
            pod.IsRelaxed(minor) ? null : NonRoot(pod),
            minor < 23 || pod.IsRelaxed(minor) ? null : pod.Find(
                "runAsUser=0", pod.PodContext.RunAsUser == 0, static context => context?.RunAsUser == 0,
                "must not set runAsUser=0"),
            isLinux && minor >= 19 ? BaselineControls.Seccomp(pod) ?? MissingSeccomp(pod) : null,
        ];
    }

    private static Violation? Capabilities(CheckedPod pod)
    {
        const string Control = "unrestricted capabilities";
        Violation? kept = pod.Find(
            Control,
            false,
            static context => context?.Capabilities?.Drop?.Contains("ALL") != true,
            "must set securityContext.capabilities.drop=[\"ALL\"]");
        Violation? added = pod.Find(
            Control,
            ofPod: null,
            static context => context?.Capabilities?.Add?.Where(static name => name != "NET_BIND_SERVICE") ?? [],
            static values => $"must not include {values} in securityContext.capabilities.add");
        return kept is null || added is null ? kept ?? added : new(Control, $"{kept.Detail}; {added.Detail}");
    }

    private static Violation? NonRoot(CheckedPod pod)
    {
        const string Control = "runAsNonRoot != true";
        return pod.Find(
                Control,
                pod.PodContext.RunAsNonRoot == false,
                static context => context?.RunAsNonRoot == false,
                "must not set securityContext.runAsNonRoot=false")
            ?? OrPod(pod.Find(
                Control,
                false,
                context => (context?.RunAsNonRoot ?? pod.PodContext.RunAsNonRoot) is null,
                "must set securityContext.runAsNonRoot=true"));
    }

    private static Violation? MissingSeccomp(CheckedPod pod) => OrPod(pod.Find(
        "seccompProfile",
        false,
        context => (context?.SeccompProfile ?? pod.PodContext.SeccompProfile) is null,
        "must set securityContext.seccompProfile.type to \"RuntimeDefault\" or \"Localhost\""));

    private static Violation? OrPod(Violation? found) =>
        found is null ? null : found with { Detail = $"pod or {found.Detail}" };

    private static Violation? Volumes(PodSpec spec)
    {
        Volume[] bad = [.. (spec.Volumes ?? []).Where(static volume => RestrictedTypeOf(volume) is not null)];
        string[] types = Sorted(bad.Select(RestrictedTypeOf));
        return bad.Length == 0 ? null : new(
            "restricted volume types",
            $"{Uses("volume", [.. bad.Select(static volume => volume.Name)])} {List("restricted volume type", types)}");
    }

    private static string? RestrictedTypeOf(Volume volume) => volume switch
    {
        { ConfigMap: not null } or { Csi: not null } or { DownwardAPI: not null } or { EmptyDir: not null }
            or { Ephemeral: not null } or { Image: not null } or { PersistentVolumeClaim: not null }
            or { Projected: not null } or { Secret: not null } => null,
        { HostPath: not null } => "hostPath",
        { GcePersistentDisk: not null } => "gcePersistentDisk",
        { AwsElasticBlockStore: not null } => "awsElasticBlockStore",
        { GitRepo: not null } => "gitRepo",
        { Nfs: not null } => "nfs",
        { Iscsi: not null } => "iscsi",
        { Glusterfs: not null } => "glusterfs",
        { Rbd: not null } => "rbd",
        { FlexVolume: not null } => "flexVolume",
        { Cinder: not null } => "cinder",
        { Cephfs: not null } => "cephfs",
        { Flocker: not null } => "flocker",
        { Fc: not null } => "fc",
        { AzureFile: not null } => "azureFile",
        { VsphereVolume: not null } => "vsphereVolume",
        { Quobyte: not null } => "quobyte",
        { AzureDisk: not null } => "azureDisk",
        { PhotonPersistentDisk: not null } => "photonPersistentDisk",
        { PortworxVolume: not null } => "portworxVolume",
        { ScaleIO: not null } => "scaleIO",
        { Storageos: not null } => "storageos",
        _ => "unknown",
    };
}
