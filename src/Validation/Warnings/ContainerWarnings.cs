using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Warnings;

/// <summary>Warnings about containers (kubernetes, pkg/api/pod/warnings.go).</summary>
internal static class ContainerWarnings
{
    public static IEnumerable<string> Of(Container container, FieldPath field)
    {
        FieldPath limits = field.Child("resources").Child("limits");
        FieldPath requests = field.Child("resources").Child("requests");
        return
        [
            .. VolumeWarnings.OfAmount(container.Resources.Limits, "memory", limits),
            .. VolumeWarnings.OfAmount(container.Resources.Requests, "memory", requests),
            .. VolumeWarnings.OfAmount(container.Resources.Limits, "ephemeral-storage", limits),
            .. VolumeWarnings.OfAmount(container.Resources.Requests, "ephemeral-storage", requests),
            .. OfVariables(container.Env ?? [], field.Child("env")),
        ];
    }

    /// <summary>
    /// A variable can be defined twice if the second value refers to the first: <c>$(PATH):/more</c>. Otherwise the
    /// first value is lost.
    /// </summary>
    private static IEnumerable<string> OfVariables(List<EnvVar> variables, FieldPath field)
    {
        HashSet<string> names = new(StringComparer.Ordinal);
        for (int index = 0; index < variables.Count; index++)
        {
            EnvVar variable = variables[index];
            if (names.Add(variable.Name))
            {
                continue;
            }

            string earlier = $"$({variable.Name})";
            bool buildsOn = variable.ValueFrom is null && variable.Value != earlier
                && variable.Value.Contains(earlier, StringComparison.Ordinal);
            if (!buildsOn)
            {
                yield return $"{field.At(index)}: hides previous definition of {GoStrings.Quote(variable.Name)}, which "
                    + "may be dropped when using apply";
            }
        }
    }
}
