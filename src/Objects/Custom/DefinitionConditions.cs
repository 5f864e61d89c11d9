using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Objects.Custom;

/// <summary>Reads and sets the conditions of a definition.</summary>
internal static class DefinitionConditions
{
    public const string NamesAccepted = "NamesAccepted";

    /// <summary>The kind is served.</summary>
    public const string Established = "Established";

    /// <summary>The reason of <see cref="Established"/> between the acceptance of the names and its truth.</summary>
    public const string Installing = "Installing";

    public const string NonStructuralSchema = "NonStructuralSchema";

    public const string Terminating = "Terminating";

    public static CustomResourceDefinitionCondition? Find(CustomResourceDefinition definition, string type) =>
        definition.Status.Conditions?.Find(condition => condition.Type == type);

    public static bool IsTrue(CustomResourceDefinition definition, string type) =>
        Find(definition, type)?.Status == "True";

    public static CustomResourceDefinitionCondition Of(string type, bool isTrue, string reason, string message) =>
        new() { Type = type, Status = isTrue ? "True" : "False", Reason = reason, Message = message };

    /// <summary>The transition time is kept if the status does not change.</summary>
    public static void Set(
        CustomResourceDefinitionStatus status, CustomResourceDefinitionCondition condition, DateTimeOffset? now)
    {
        List<CustomResourceDefinitionCondition> all = status.Conditions ??= [];
        int index = all.FindIndex(known => known.Type == condition.Type);
        condition.LastTransitionTime =
            index >= 0 && all[index].Status == condition.Status ? all[index].LastTransitionTime : now;
        if (index < 0)
        {
            all.Add(condition);
            return;
        }

        all[index] = condition;
    }
}
