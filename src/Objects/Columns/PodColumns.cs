using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Columns;

internal static class PodColumns
{
    public static string Ready(Pod pod)
    {
        var summary = PodSummary.Of(pod);
        return CellText.Share(summary.Ready, summary.Containers);
    }

    public static string Status(Pod pod) => PodSummary.Of(pod).Status;

    public static string Restarts(Pod pod, DateTimeOffset now)
    {
        var summary = PodSummary.Of(pod);
        string count = summary.Restarts.ToString(CultureInfo.InvariantCulture);
        return summary is { Restarts: not 0, LastRestart: { } last }
            ? $"{count} ({HumanDuration.Since(last, now)} ago)"
            : count;
    }

    public static string Address(PodStatus status) =>
        CellText.OrNone(status.PodIPs is [var first, ..] ? first.Ip : status.PodIP);

    public static string Gates(Pod pod)
    {
        if (pod.Spec.ReadinessGates is not { Count: > 0 } gates)
        {
            return CellText.None;
        }

        int open = gates.Count(gate =>
            pod.Status.Conditions?.Find(condition => condition.Type == gate.ConditionType)?.Status == "True");
        return CellText.Share(open, gates.Count);
    }
}
