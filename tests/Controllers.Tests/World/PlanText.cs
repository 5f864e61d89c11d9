using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.World;

/// <summary>Plans as lines that a test can compare: "create pod web-*", "delete pod a", "status web 3 2 2".</summary>
internal static class PlanText
{
    /// <summary>Equal neighbours are one line with their number.</summary>
    public static string Of(Plan plan)
    {
        List<(string Line, int Count)> lines = [];
        foreach (string line in plan.Writes.Select(Of))
        {
            if (lines.Count > 0 && lines[^1].Line == line)
            {
                lines[^1] = (line, lines[^1].Count + 1);
            }
            else
            {
                lines.Add((line, 1));
            }
        }

        return string.Join(
            "; ", lines.Select(static line => line.Count > 1 ? $"{line.Count} × {line.Line}" : line.Line));
    }

    /// <summary>The events that follow when everything succeeds.</summary>
    public static IEnumerable<string> EventsOf(Plan plan) => plan.Events
        .Concat(plan.Writes.Select(static write => write.Done?.With(NameOf(write.Target))).OfType<PlannedEvent>())
        .Select(static planned => $"{planned.Type} {planned.Reason} {planned.Message}");

    private static string Of(Write write) => write switch
    {
        Write.Create => $"create {KindOf(write)} {NameOf(write.Target)}{SizeOf(write.Target)}",
        Write.Update => $"update {KindOf(write)} {NameOf(write.Target)}{SizeOf(write.Target)}",
        Write.UpdateStatus => $"status {NameOf(write.Target)} {StatusOf(write.Target)}",
        Write.Patch patch => $"{(patch.Json.Contains("$patch") ? "release" : "adopt")} {NameOf(write.Target)}",
        Write.Delete => $"delete {KindOf(write)} {NameOf(write.Target)}",
        _ => $"confirm {NameOf(write.Target)}",
    };

    private static string KindOf(Write write) => write.Target.Kind.Singular;

    private static string NameOf(KubernetesObject value) =>
        value.Metadata.Name.Length > 0 ? value.Metadata.Name : $"{value.Metadata.GenerateName}*";

    private static string SizeOf(KubernetesObject value) => value is ReplicaSet set ? $" to {set.Spec.Replicas}" : "";

    private static string StatusOf(KubernetesObject value) => value switch
    {
        ReplicaSet set => $"{set.Status.Replicas} {set.Status.ReadyReplicas} {set.Status.AvailableReplicas}",
        ReplicationController controller =>
            $"{controller.Status.Replicas} {controller.Status.ReadyReplicas} {controller.Status.AvailableReplicas}",
        Deployment deployment => string.Join(
            ' ', deployment.Status.Conditions?.Select(static condition => condition.Reason) ?? []),
        _ => "",
    };
}
