using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Admission;

/// <summary>Rejects pods that ask for something that the node would not enforce.</summary>
internal static class PodSupport
{
    /// <returns>Null if the pod can have all that it asks for.</returns>
    public static Rejection? FindRejection(Pod pod, MachineSupport machine, NodeSettings settings) =>
        Sysctls.Validate(pod.Spec, settings.AllowedUnsafeSysctls) is { } error
            ? new Rejection("SysctlForbidden", $"forbidden sysctl: {error}")
        : !machine.HasAppArmor && NeedsAppArmor(pod)
            ? new Rejection("AppArmor", "Cannot enforce AppArmor: AppArmor is not enabled on the host")
        : null;

    private static bool NeedsAppArmor(Pod pod) => ContainerRules.AllOf(pod.Spec)
        .Any(container => SecuritySettings.AppArmorOf(pod, container) is { Type: not "Unconfined" });
}
