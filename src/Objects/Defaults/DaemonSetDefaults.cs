using Keelson.Objects.AppsV1;

namespace Keelson.Objects.Defaults;

/// <summary>kubernetes, pkg/apis/apps/v1/defaults.go: SetDefaults_DaemonSet.</summary>
internal static class DaemonSetDefaults
{
    public static void Apply(DaemonSetUpdateStrategy strategy)
    {
        if (strategy.Type == "RollingUpdate")
        {
            strategy.RollingUpdate ??= new RollingUpdateDaemonSet();
            strategy.RollingUpdate.MaxUnavailable ??= 1;
            strategy.RollingUpdate.MaxSurge ??= 0;
        }
        else if (strategy.RollingUpdate is { } unused)
        {
            // Upstream's internal type cannot leave them out.
            unused.MaxUnavailable ??= 0;
            unused.MaxSurge ??= 0;
        }
    }
}
