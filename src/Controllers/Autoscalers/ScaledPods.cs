using Keelson.Objects.AutoscalingV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Autoscalers;

/// <summary>The pods that an autoscaler's target has, and how many it should have.</summary>
/// <param name="All">The pods that the target's selector matches.</param>
internal sealed record ScaledPods(Scale Scale, IReadOnlyList<Pod> All)
{
    /// <summary>Other autoscalers whose targets select one of them too.</summary>
    public IReadOnlyList<ObjectKey> Overlapping { get; init; } = [];
}
