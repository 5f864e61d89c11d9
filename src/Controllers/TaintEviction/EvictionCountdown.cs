using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.TaintEviction;

/// <summary>How long a pod may stay on a tainted node, by the monotonic clock.</summary>
/// <param name="Pod">As last seen.</param>
/// <param name="Start">When the controller first saw it with a taint that it does not tolerate for ever.</param>
/// <param name="Length">How long the pod may stay from then.</param>
internal sealed record EvictionCountdown(Pod Pod, TimeSpan Start, TimeSpan Length)
{
    public TimeSpan End => Start + Length;
}
