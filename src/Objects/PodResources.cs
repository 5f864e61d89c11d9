using Keelson.Objects.CoreV1;
using Keelson.Objects.Defaults;

namespace Keelson.Objects;

/// <summary>What a whole pod asks for.</summary>
internal static class PodResources
{
    private const long AmountMax = 1L << 53;

    /// <summary>
    /// An amount as an integer to compare and add: CPU in thousandths, all others in units. Amounts larger than any
    /// node has are capped at 2^53, so that the sum for a node's pods cannot overflow.
    /// </summary>
    public static long Count(string resource, Quantity amount) =>
        Math.Min(resource == "cpu" ? amount.MilliValue : amount.Value, AmountMax);

    /// <summary>
    /// The requests by which the scheduler and the node account for a pod: those of its containers or, where the pod
    /// has requests of its own, these; and the overhead of its runtime (component-helpers, resource/helpers.go:
    /// PodRequests).
    /// </summary>
    public static Dictionary<string, Quantity> SumRequests(PodSpec spec)
    {
        Dictionary<string, Quantity> sum = PodRequests.Sum(spec);
        foreach ((string name, Quantity amount) in spec.Resources?.Requests ?? [])
        {
            sum[name] = amount;
        }

        foreach ((string name, Quantity amount) in spec.Overhead ?? [])
        {
            sum[name] = sum.TryGetValue(name, out Quantity before) ? before + amount : amount;
        }

        return sum;
    }

    /// <summary>
    /// The same for limits. A container without one adds nothing, and the overhead counts only where there is a limit.
    /// </summary>
    public static Dictionary<string, Quantity> SumLimits(PodSpec spec)
    {
        Dictionary<string, Quantity> sum = PodRequests.Sum(spec, static requirements => requirements.Limits);
        foreach ((string name, Quantity amount) in spec.Resources?.Limits ?? [])
        {
            sum[name] = amount;
        }

        return sum.ToDictionary(
            static pair => pair.Key, pair => pair.Value + (spec.Overhead?.GetValueOrDefault(pair.Key) ?? default));
    }
}
