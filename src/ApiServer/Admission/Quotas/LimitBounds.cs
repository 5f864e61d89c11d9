using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Quotas;

/// <summary>
/// Finds where an object violates the bounds of a limit range (kubernetes,
/// plugin/pkg/admission/limitranger/admission.go).
/// </summary>
/// <param name="own">The resources of one container, pod or claim.</param>
internal sealed class LimitBounds(LimitRangeItem item, ResourceRequirements own)
{
    public static IEnumerable<string> Check(LimitRangeItem item, KubernetesObject value)
    {
        IEnumerable<ResourceRequirements> all = (item.Type, value) switch
        {
            ("Container", Pod pod) =>
                (pod.Spec.Containers ?? []).Concat(pod.Spec.InitContainers ?? [])
                    .Select(static container => container.Resources),
            ("Pod", Pod pod) => [Sum(pod.Spec)],
            ("PersistentVolumeClaim", PersistentVolumeClaim claim) =>
                [new ResourceRequirements { Requests = claim.Spec.Resources.Requests }],
            _ => [],
        };
        return all.SelectMany(own => new LimitBounds(item, own).Check(value is Pod));
    }

    /// <summary>The overhead of the runtime is not the user's choice.</summary>
    private static ResourceRequirements Sum(PodSpec pod)
    {
        var own = new PodSpec
        {
            Containers = pod.Containers,
            InitContainers = pod.InitContainers,
            Resources = pod.Resources,
        };
        return new() { Requests = PodResources.SumRequests(own), Limits = PodResources.SumLimits(own) };
    }

    private static IEnumerable<string> Each(Dictionary<string, Quantity>? bounds, Func<string, Quantity, string?> check)
        => (bounds ?? []).OrderBy(static bound => bound.Key, StringComparer.Ordinal)
            .Select(bound => check(bound.Key, bound.Value)).OfType<string>();

    private static Quantity? Find(Dictionary<string, Quantity>? amounts, string name) =>
        amounts?.TryGetValue(name, out Quantity amount) == true ? amount : null;

    private IEnumerable<string> Check(bool hasLimits) =>
    [
        .. Each(item.Min, CheckMinimum),
        .. Each(item.Max, (name, max) => CheckMaximum(name, max, hasLimits)),
        .. hasLimits ? Each(item.MaxLimitRequestRatio, CheckRatio) : [],
    ];

    private string? CheckMinimum(string name, Quantity min)
    {
        string rule = $"minimum {name} usage per {item.Type} is {min}";
        (Quantity? request, Quantity? limit) = (Find(own.Requests, name), Find(own.Limits, name));
        return request is null ? $"{rule}.  No request is specified"
            : request < min ? $"{rule}, but request is {request}"
            : limit < min ? $"{rule}, but limit is {limit}"
            : null;
    }

    private string? CheckMaximum(string name, Quantity max, bool hasLimits)
    {
        string rule = $"maximum {name} usage per {item.Type} is {max}";
        (Quantity? request, Quantity? limit) = (Find(own.Requests, name), Find(own.Limits, name));
        return (hasLimits ? limit : request) is null ? $"{rule}.  No {(hasLimits ? "limit" : "request")} is specified"
            : limit > max ? $"{rule}, but limit is {limit}"
            : request > max ? $"{rule}, but request is {request}"
            : null;
    }

    private string? CheckRatio(string name, Quantity max)
    {
        string rule = $"{name} max limit to request ratio per {item.Type} is {max}";
        if (Find(own.Requests, name) is not { IsZero: false } request)
        {
            return $"{rule}, but no request is specified or request is 0";
        }

        if (Find(own.Limits, name) is not { IsZero: false } limit)
        {
            return $"{rule}, but no limit is specified or limit is 0";
        }

        double ratio = (double)limit.MilliValue / request.MilliValue;
        return ratio * 1000 > max.MilliValue
            ? $"{rule}, but provided ratio is {ratio.ToString("F6", CultureInfo.InvariantCulture)}"
            : null;
    }
}
