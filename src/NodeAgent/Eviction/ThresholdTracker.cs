using Keelson.NodeAgent.Resources;

namespace Keelson.NodeAgent.Eviction;

/// <summary>
/// Since when each threshold has been met without a break (kubernetes, pkg/kubelet/eviction/helpers.go:
/// thresholdsMetGracePeriod).
/// </summary>
internal sealed class ThresholdTracker
{
    private Dictionary<EvictionThreshold, DateTimeOffset> _since = [];

    /// <param name="met">All that are met now.</param>
    public void Observe(IEnumerable<EvictionThreshold> met, DateTimeOffset now) =>
        _since = met.Distinct().ToDictionary(static each => each, each => _since.GetValueOrDefault(each, now));

    /// <summary>Whether the threshold is met, and, if it is soft, has been met for its grace period.</summary>
    public bool IsDue(EvictionThreshold threshold, DateTimeOffset now) =>
        _since.TryGetValue(threshold, out DateTimeOffset since) && now - since >= (threshold.Grace ?? TimeSpan.Zero);
}
