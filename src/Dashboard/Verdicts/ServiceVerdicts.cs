using Keelson.Dashboard.Rows;
using Keelson.Objects.Selection;

namespace Keelson.Dashboard.Verdicts;

/// <summary>Says whether a Service leads anywhere, and from the pods that it selects, why not.</summary>
internal static class ServiceVerdicts
{
    public static Verdict Judge(KnownObjects known, ObjectRow row, ServiceDetails service)
    {
        if (known.OwnedBy(row, "EndpointSlice")
            .Any(each => each.Slice is { IsReady: true } slice && (slice.HasPorts || !service.HasPorts)))
        {
            return row.State;
        }

        if (row.IsIntended)
        {
            return new(Health.Idle, "No endpoints", "That is marked as intended.");
        }

        if (!known.Facts.CanSee("EndpointSlice", "Pod", "Deployment", "StatefulSet"))
        {
            return new(Health.Unknown, "Unknown");
        }

        // Nothing records when a Service lost its endpoints, so the verdict has no time.
        Verdict Without(string why, DateTimeOffset? changed) =>
            new(known.IsRecent(changed) ? Health.Busy : Health.Bad, "No endpoints", why);

        ObjectRow[] selected = [.. known.In(row.Namespace).Where(each => IsSelected(each, service))];
        Verdict[] pods =
        [
            .. selected.Where(static each => each.Pod is not null).Select(pod => known.JudgePod(pod))
                .Where(static state => state.Health != Health.Idle),
        ];
        ObjectRow[] workloads = [.. selected.Where(static each => each.Pod is null)];
        ObjectRow[] wanting = [.. workloads.Where(static each => each.Replicas?.Desired > 0)];
        string labels = string.Join(", ", service.Selector.Select(static pair => $"{pair.Key}={pair.Value}"));
        return pods switch
        {
            _ when pods.Any(static pod => pod.Health == Health.Good) => Without(
                "Its pods are ready, but none is an endpoint. Do they have the port that it names?",
                pods.Select(static pod => pod.Since).Append(row.Created).Max()),
            _ when pods.Any(static pod => pod.Health == Health.Bad) =>
                Without("None of the pods that it selects is ready.", row.Created),
            [] when workloads is [] => Without($"No running pod has the labels {labels}.", row.Created),
            [] when Array.Find(wanting, each => known.JudgeWorkload(each).Health == Health.Bad) is { } stuck =>
                Without($"The {stuck.Kind} {stuck.Name} has no pods.", row.Created),
            [] when wanting is [] => new(Health.Idle, "No replicas", "Its workload is not meant to run now."),
            _ => new(Health.Busy, "Waiting for pods"),
        };
    }

    private static bool IsSelected(ObjectRow row, ServiceDetails service) =>
        row.Labels is { } labels && ServiceSelection.Selects(service.Selector, row.Kind, row.Name, labels);
}
