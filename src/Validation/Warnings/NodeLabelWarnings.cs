using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Validation.Warnings;

/// <summary>Warnings about deprecated node labels (kubernetes, pkg/api/node/util.go).</summary>
internal static class NodeLabelWarnings
{
    private static readonly Dictionary<string, string> Old = new(StringComparer.Ordinal)
    {
        [WellKnown.BetaArchLabel] = "deprecated since v1.14; use \"kubernetes.io/arch\" instead",
        [WellKnown.BetaOSLabel] = "deprecated since v1.14; use \"kubernetes.io/os\" instead",
        ["beta.kubernetes.io/instance-type"] =
            "deprecated since v1.17; use \"node.kubernetes.io/instance-type\" instead",
        [WellKnown.BetaRegionLabel] =
            "deprecated since v1.17; use \"topology.kubernetes.io/region\" instead",
        [WellKnown.BetaZoneLabel] =
            "deprecated since v1.17; use \"topology.kubernetes.io/zone\" instead",
        ["app.kubernetes.io/created-by"] = "deprecated since v1.9",
        ["scheduler.alpha.kubernetes.io/preferAvoidPods"] =
            "deprecated since v1.22; use Taints and Tolerations instead",
        ["node-role.kubernetes.io/master"] = "use \"node-role.kubernetes.io/control-plane\" instead",
    };

    /// <summary>The warning for a label; null if it is not deprecated.</summary>
    public static string? Find(string label) => Old.GetValueOrDefault(label);

    public static IEnumerable<string> Of(LabelSelector selector, FieldPath field)
    {
        foreach ((int index, LabelSelectorRequirement expression) in (selector.MatchExpressions ?? []).Index())
        {
            if (Find(expression.Key) is { } text)
            {
                yield return $"{field.Child("matchExpressions").At(index).Child("key")}: {expression.Key} is {text}";
            }
        }

        foreach ((string label, _) in selector.MatchLabels ?? [])
        {
            if (Find(label) is { } text)
            {
                yield return $"{field.Child("matchLabels").Child(label)}: {text}";
            }
        }
    }

    /// <param name="term">Selects nodes.</param>
    /// <param name="checksValues">Whether to check the values too.</param>
    /// <param name="field">Path of the term.</param>
    public static IEnumerable<string> Of(NodeSelectorTerm term, bool checksValues, FieldPath field)
    {
        for (int index = 0; index < (term.MatchExpressions?.Count ?? 0); index++)
        {
            NodeSelectorRequirement expression = term.MatchExpressions![index];
            FieldPath path = field.Child("matchExpressions").At(index);
            if (Find(expression.Key) is { } text)
            {
                yield return $"{path.Child("key")}: {expression.Key} is {text}";
            }

            for (int value = 0; checksValues && value < (expression.Values?.Count ?? 0); value++)
            {
                foreach (string error in Names.FaultsOfLabelValue(expression.Values![value]))
                {
                    yield return $"{path.Child("values").At(value)}: {expression.Values[value]} is invalid, {error}";
                }
            }
        }
    }
}
