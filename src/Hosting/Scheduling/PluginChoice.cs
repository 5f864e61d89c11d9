using Keelson.Scheduler.Configuration;
using static Keelson.Scheduler.Configuration.SchedulerPlugins;

namespace Keelson.Hosting.Scheduling;

/// <summary>
/// Which plugins a profile enables, and with which weights (scheduler, apis/config/v1/default_plugins.go:
/// mergePlugins). An extension point's own list goes before multiPoint's.
/// </summary>
internal sealed class PluginChoice(IReadOnlyDictionary<string, SchedulerFile.PluginSet?> points)
{
    private const string Preemption = "DefaultPreemption";

    /// <summary>No pod can be placed without them.</summary>
    private static readonly (string Point, string Name)[] Essential =
        [("queueSort", "PrioritySort"), ("bind", "DefaultBinder"), ("preEnqueue", "SchedulingGates")];

    private static readonly string[] Points =
    [
        "multiPoint", "preEnqueue", "queueSort", "preFilter", "filter", "postFilter", "preScore", "score", "reserve",
        "permit", "preBind", "bind", "postBind",
    ];

    private static readonly SchedulerPlugins[] Plugins = [.. Enum.GetValues<SchedulerPlugins>().Except([None])];

    public static IEnumerable<string> Names =>
        [.. Plugins.Select(static plugin => $"{plugin}"), .. Essential.Select(
            static each => each.Name), Preemption, "NodeName"];

    public static SchedulerProfile Apply(
        SchedulerProfile profile, IReadOnlyDictionary<string, SchedulerFile.PluginSet?>? points)
    {
        if (points is null)
        {
            return profile;
        }

        var choice = new PluginChoice(points);
        choice.Validate();
        return profile with
        {
            DisabledFilters = Plugins.Where(plugin => choice.Find("filter", $"{plugin}", 1) is null).Aggregate(
                None, static (all, one) => all | one),
            Weights = profile.Weights.Select(
                usual => (usual.Key, Weight: choice.Find("score", $"{usual.Key}", usual.Value) ?? 0))
                .Where(static each => each.Weight > 0).ToDictionary(),
            Preempts = choice.Find("postFilter", Preemption, 1) is not null,
        };
    }

    private void Validate()
    {
        foreach ((string point, SchedulerFile.PluginSet? set) in points)
        {
            Settings.Require(Points.Contains(point), $"plugins.{point}", $"one of {string.Join(", ", Points)}");
            foreach (SchedulerFile.Weighted plugin in set?.Enabled ?? [])
            {
                Settings.Require(
                    Names.Contains(plugin.Name),
                    $"plugins.{point}",
                    $"a plugin that is built in, found {plugin.Name}; use an extender");
                Settings.Require(plugin.Weight >= 0, $"plugins.{point}", $"a weight of at least 0 for {plugin.Name}");
            }
        }

        foreach ((string point, string name) in Essential)
        {
            Settings.Require(Find(point, name, 1) is not null, $"plugins.{point}", $"{name}, which cannot be disabled");
        }
    }

    /// <summary>The plugin's weight at an extension point; null if it is disabled there.</summary>
    private int? Find(string point, string name, int usual)
    {
        foreach (SchedulerFile.PluginSet? set in new[]
        {
            points.GetValueOrDefault(point),
            points.GetValueOrDefault("multiPoint"),
        })
        {
            if (set?.Enabled?.FirstOrDefault(each => each.Name == name) is { } enabled)
            {
                return Math.Max(1, enabled.Weight);
            }

            if (set?.Disabled?.Any(each => each.Name == name || each.Name == "*") == true)
            {
                return null;
            }
        }

        return usual;
    }
}
