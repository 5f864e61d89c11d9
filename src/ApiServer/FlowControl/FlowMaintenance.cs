using Keelson.Objects.FlowcontrolV1;
using Keelson.Validation.Cluster;

namespace Keelson.ApiServer.FlowControl;

/// <summary>What the server changes in flow schemas and priority levels. Each result is a copy.</summary>
internal static class FlowMaintenance
{
    public const string Dangling = "Dangling";

    /// <summary>
    /// A default object gets its spec back, unless its annotation says "false", or somebody changed it and left no
    /// annotation (kubernetes, pkg/registry/flowcontrol/ensurer/strategy.go).
    /// </summary>
    public static KubernetesObject Restore(KubernetesObject found, KubernetesObject expected)
    {
        var restored = (KubernetesObject)found.Clone();
        Dictionary<string, string> annotations = restored.Metadata.Annotations ??= [];
        bool isOurs = DefaultFlows.IsMandatory(found.Metadata.Name)
            || (bool.TryParse(annotations.GetValueOrDefault(DefaultFlows.AutoUpdate), out bool wanted)
                ? wanted
                : found.Metadata.Generation == 1);
        annotations[DefaultFlows.AutoUpdate] = isOurs ? "true" : "false";
        switch (restored, expected.Clone())
        {
            case (FlowSchema schema, FlowSchema original) when isOurs:
                schema.Spec = original.Spec;
                break;
            // The shares of the exempt level are the administrator's.
            case (PriorityLevelConfiguration level, PriorityLevelConfiguration original)
                when isOurs && level.Spec.Exempt is null:
                level.Spec = original.Spec;
                break;
        }

        return restored;
    }

    /// <summary>With the condition that says whether its level exists.</summary>
    public static FlowSchema WithStatus(FlowSchema found, bool levelExists, DateTimeOffset now)
    {
        FlowSchema schema = found.Clone();
        var condition = new FlowSchemaCondition
        {
            Type = Dangling,
            Status = levelExists ? "False" : "True",
            Reason = levelExists ? "Found" : "NotFound",
            Message = "This FlowSchema references the PriorityLevelConfiguration object named "
                + $"\"{schema.Spec.PriorityLevelConfiguration.Name}\" "
                + (levelExists ? "and it exists" : "but there is no such object"),
            LastTransitionTime = now,
        };
        List<FlowSchemaCondition> all = schema.Status.Conditions ??= [];
        int index = all.FindIndex(static condition => condition.Type == Dangling);
        if (index < 0)
        {
            all.Add(condition);
        }
        else if ((all[index].Status, all[index].Reason, all[index].Message)
            != (condition.Status, condition.Reason, condition.Message))
        {
            all[index] = condition;
        }

        return schema;
    }
}
