using System.Text.Json.Nodes;

namespace Keelson.Compare.Generators;

/// <summary>Random choices.</summary>
internal static class Choices
{
    public static bool Percent(this Random random, int percent) => random.Next(100) < percent;

    public static T Pick<T>(this Random random, params IReadOnlyList<T> options) => options[random.Next(options.Count)];

    /// <summary>One of the JSON values in a list without its brackets.</summary>
    public static JsonNode? PickJson(this Random random, string values) =>
        random.Pick<JsonNode?>([.. JsonNode.Parse($"[{values}]")!.AsArray()])?.DeepClone();
}
