using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;

namespace Keelson.Controllers.Deployments;

/// <summary>How far a rolling update may deviate from the wanted number of pods.</summary>
/// <param name="MaxSurge">How many more there may be.</param>
/// <param name="MaxUnavailable">How many less may be available.</param>
internal readonly record struct Limits(int MaxSurge, int MaxUnavailable)
{
    /// <summary>
    /// Percentages of the surge are rounded up, those of unavailable pods down; if both are 0, one pod may be
    /// unavailable, or there would be no progress (kubernetes, pkg/controller/deployment/util: ResolveFenceposts).
    /// </summary>
    public static Limits Of(Deployment deployment)
    {
        if (deployment.Spec.Strategy is not { Type: "RollingUpdate", RollingUpdate: { } rolling })
        {
            return default;
        }

        int replicas = deployment.Spec.Replicas ?? 1;
        // The sum with the replicas is a number of pods too.
        int surge = Math.Min(PodShares.Of(rolling.MaxSurge, replicas, roundsUp: true), int.MaxValue - replicas);
        int unavailable = PodShares.Of(rolling.MaxUnavailable, replicas, roundsUp: false);
        return new Limits(surge, Math.Min(surge == 0 && unavailable == 0 ? 1 : unavailable, replicas));
    }
}
