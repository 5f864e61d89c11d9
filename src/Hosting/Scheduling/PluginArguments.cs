using System.Text;
using System.Text.Json;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;
using Keelson.Objects.Rules;
using Keelson.Scheduler.Configuration;

namespace Keelson.Hosting.Scheduling;

/// <summary>The pluginConfig of a profile (kube-scheduler, config/v1/types_pluginargs.go).</summary>
internal static class PluginArguments
{
    private static readonly Dictionary<string, string[]> FieldsByPlugin = new(StringComparer.Ordinal)
    {
        ["NodeResourcesFit"] = ["scoringStrategy", "ignoredResources", "ignoredResourceGroups"],
        ["NodeResourcesBalancedAllocation"] = ["resources"],
        ["InterPodAffinity"] = ["hardPodAffinityWeight", "ignorePreferredTermsOfExistingPods"],
        ["NodeAffinity"] = ["addedAffinity"],
        ["PodTopologySpread"] = ["defaultConstraints", "defaultingType"],
        ["VolumeBinding"] = ["bindTimeoutSeconds"],
        ["DynamicResources"] = ["bindingTimeout", "filterTimeout"],
        ["DefaultPreemption"] = ["minCandidateNodesPercentage", "minCandidateNodesAbsolute"],
    };

    public static SchedulerProfile Apply(SchedulerProfile profile, SchedulerFile.PluginConfig config)
    {
        Settings.Require(
            PluginChoice.Names.Contains(config.Name),
            "pluginConfig",
            $"a plugin that is built in, found {config.Name}");
        string[] known = FieldsByPlugin.GetValueOrDefault(config.Name, []);
        if (config.Args?.Deserialize(SchedulerJson.Default.Arguments) is not { } args)
        {
            return profile;
        }

        foreach (string field in config.Args.Value.EnumerateObject().Select(static field => field.Name).Except(
            ["apiVersion", "kind"]))
        {
            Settings.Require(
                known.Contains(field), $"args of {config.Name}", $"[{string.Join(", ", known)}], found {field}");
        }

        Settings.Require(args.HardPodAffinityWeight is >= 0 and <= 100, "hardPodAffinityWeight", "0 to 100");
        Settings.Require(args.BindTimeoutSeconds >= 0, "bindTimeoutSeconds", "at least 0");
        return config.Name switch
        {
            "NodeResourcesFit" => profile with
            {
                Scoring = args.ScoringStrategy is { } strategy ? ScoringOf(strategy) : profile.Scoring,
                IgnoredResources = args.IgnoredResources ?? [],
                IgnoredResourceGroups = args.IgnoredResourceGroups ?? [],
            },
            "NodeResourcesBalancedAllocation" when args.Resources is [_, ..] =>
                profile with { BalancedResources = [.. args.Resources.Select(static resource => resource.Name)] },
            "InterPodAffinity" => profile with
            {
                HardPodAffinityWeight = args.HardPodAffinityWeight,
                IgnoresTermsOfExistingPods = args.IgnorePreferredTermsOfExistingPods,
            },
            "NodeAffinity" when args.AddedAffinity is { } added =>
                profile with
                {
                    AddedAffinity =
                        Read("addedAffinity", $"\"affinity\":{{\"nodeAffinity\":{added}}}").Affinity!.NodeAffinity,
                },
            "PodTopologySpread" => profile with { DefaultConstraints = ConstraintsOf(args) },
            "VolumeBinding" => profile with { VolumeTimeout = TimeSpan.FromSeconds(args.BindTimeoutSeconds) },
            "DynamicResources" =>
                profile with { DeviceTimeout = Settings.DurationOf(args.BindingTimeout, "bindingTimeout") },
            _ => profile,
        };
    }

    private static ResourceScoring ScoringOf(SchedulerFile.Strategy given)
    {
        Settings.Require(Enum.GetNames<ScoringType>().Contains(given.Type), "scoringStrategy.type", string.Join(
            " or ", Enum.GetNames<ScoringType>()));
        var scoring = new ResourceScoring
        {
            Type = Enum.Parse<ScoringType>(given.Type),
            Shape = [.. (given.RequestedToCapacityRatio?.Shape ?? []).Select(
                static point => (point.Utilization, point.Score))],
        };
        Settings.Require(
            given.Resources?.All(static each => each.Weight is >= 0 and <= 100) != false,
            "scoringStrategy.resources",
            "weights from 1 to 100");
        Settings.Require(
            (scoring.Shape.Count > 0 || scoring.Type != ScoringType.RequestedToCapacityRatio)
                && scoring.Shape.All(static point => point is ( >= 0 and <= 100, >= 0 and <= 10))
                && scoring.Shape.Zip(scoring.Shape.Skip(1)).All(
                    static pair => pair.First.Utilization < pair.Second.Utilization),
            "requestedToCapacityRatio.shape",
            "points with a rising utilization from 0 to 100, and a score from 0 to 10");
        return given.Resources is not [_, ..] ? scoring
            : scoring with
            {
                Resources = [.. given.Resources.Select(static each => (each.Name, Math.Max(1, each.Weight)))],
            };
    }

    private static List<TopologySpreadConstraint>? ConstraintsOf(SchedulerFile.Arguments args)
    {
        List<TopologySpreadConstraint> given = args.DefaultConstraints is not { } json ? []
            : Read("defaultConstraints", $"\"topologySpreadConstraints\":{json}").TopologySpreadConstraints ?? [];
        Settings.Require(
            args.DefaultingType == "List" || (args.DefaultingType == "System" && given.Count == 0),
            "defaultingType",
            "List, or System without defaultConstraints");
        Settings.Require(
            given.TrueForAll(static each => each.LabelSelector is null), "defaultConstraints", "no labelSelector");
        return args.DefaultingType == "List" ? given : null;
    }

    /// <summary>Reads and checks a value as a part of a pod's spec.</summary>
    private static PodSpec Read(string field, string member)
    {
        List<FieldProblem> problems = [];
        try
        {
            var pod = (Pod)ObjectJson.Read(
                Pod.Definition, Encoding.UTF8.GetBytes($"{{\"spec\":{{{member}}}}}"), problems);
            Settings.Require(problems.Count == 0, field, "only the fields that a pod has there");
            return KindRules.Check(pod, null, static IReadOnlyList<string> (_) => []).FirstOrDefault(
                static error => error.Field.Contains("ffinity", StringComparison.Ordinal) || error.Field.Contains(
                    "Spread", StringComparison.Ordinal)) is { } fault
                ? throw new FormatException(
                    $"{field}: {fault.Field[(fault.Field.LastIndexOf('.') + 1)..]}: {fault.Message}")
                : pod.Spec;
        }
        catch (ObjectFormatException exception)
        {
            throw new FormatException($"{field}: {exception.Message}", exception);
        }
    }
}
