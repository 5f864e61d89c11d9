using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Objects.AutoscalingV2;
using Keelson.Objects.Codecs;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>Annotations that hold the fields that autoscaling/v1 lacks (kubernetes, pkg/apis/autoscaling).</summary>
internal sealed class AutoscalerAnnotations(Dictionary<string, string> all)
{
    public const string Metrics = $"{Prefix}metrics";
    public const string CurrentMetrics = $"{Prefix}current-metrics";
    public const string Conditions = $"{Prefix}conditions";

    private const string Prefix = "autoscaling.alpha.kubernetes.io/";
    private const string BehaviorName = $"{Prefix}behavior";

    private static readonly string[] Own =
    [
        Metrics, CurrentMetrics, Conditions, BehaviorName, $"{Prefix}scale-up-tolerance",
        $"{Prefix}scale-down-tolerance",
    ];

    private static readonly string[] Directions = ["ScaleUp", "ScaleDown"];
    private static readonly string[] RuleFields =
        ["StabilizationWindowSeconds", "SelectPolicy", "Policies", "Tolerance"];

    private static readonly JsonSerializerOptions Relaxed =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Null if there are none.</summary>
    public Dictionary<string, string>? All => all.Count == 0 ? null : all;

    /// <summary>Scaling behavior. This annotation uses the fields' Go names, and null for missing ones.</summary>
    public HorizontalPodAutoscalerBehavior? Behavior
    {
        get => Try(BehaviorName, static text => Rename(JsonNode.Parse(text), char.ToLowerInvariant) is { } written
            && Read(written, HorizontalPodAutoscalerBehavior.ReadJson) is { } read
            && (read.ScaleUp ?? read.ScaleDown) is not null
                ? read
                : null);
        set
        {
            if (value is not null)
            {
                JsonNode written = Write(value, HorizontalPodAutoscalerBehavior.WriteJson);
                JsonNode named = Rename(written, char.ToUpperInvariant)!;
                all[BehaviorName] = TextOf(new JsonObject(
                    Directions.Select(side => KeyValuePair.Create<string, JsonNode?>(side, WithNulls(named[side])))));
            }
        }
    }

    /// <summary>The annotations without those that hold fields.</summary>
    public static Dictionary<string, string>? Clear(Dictionary<string, string>? annotations)
    {
        Dictionary<string, string> rest = (annotations ?? []).Where(static annotation => !Own.Contains(annotation.Key))
            .ToDictionary(annotation => annotation.Key, annotation => annotation.Value);
        return rest.Count == 0 ? null : rest;
    }

    public void Write<T>(
        string name,
        List<T>? values,
        JsonValueWriter<T> write,
        Func<JsonObject, JsonObject> convert)
    {
        if (values is { Count: > 0 })
        {
            JsonNode?[] nodes = [.. values.Select(value => convert(Write(value, write).AsObject()))];
            all[name] = TextOf(new JsonArray(nodes));
        }
    }

    /// <summary>
    /// Null if the annotation is missing or invalid: an invalid annotation does not make the object invalid.
    /// </summary>
    public List<T>? Read<T>(string name, JsonValueReader<T> read, Func<JsonObject, JsonObject> convert) =>
        Try(name, text => JsonNode.Parse(text) is JsonArray values
            ? values.Select(value => Read(convert(value?.AsObject() ?? new JsonObject()), read)).ToList()
            : null);

    private static JsonObject? WithNulls(JsonNode? rules) => rules is null
        ? null
        : new JsonObject(RuleFields.Select(name => KeyValuePair.Create(name, rules[name]?.DeepClone())));

    /// <summary>Escaped as Go does it: to clients an annotation is a string, which they compare as such.</summary>
    private static string TextOf(JsonNode value) => GoText.EscapeHtml(value.ToJsonString(Relaxed));

    private static JsonNode Write<T>(T value, JsonValueWriter<T> write)
    {
        var output = new PooledBuffer();
        write(new JsonWriter(output), value);
        JsonNode node = JsonNode.Parse(output.Written)!;
        output.Release();
        return node;
    }

    private static T Read<T>(JsonNode value, JsonValueReader<T> read)
    {
        var reader = new JsonObjectReader(Encoding.UTF8.GetBytes(value.ToJsonString()));
        return read(ref reader);
    }

    private static JsonNode? Rename(JsonNode? value, Func<char, char> change) => value switch
    {
        null => null,
        JsonObject found => new JsonObject(found
            .Where(static field => field is { Key: not "", Value: not null })
            .Select(field => KeyValuePair.Create(change(field.Key[0]) + field.Key[1..], Rename(field.Value, change)))),
        JsonArray found => new JsonArray([.. found.Select(element => Rename(element, change))]),
        _ => value.DeepClone(),
    };

    private T? Try<T>(string name, Func<string, T?> read)
        where T : class
    {
        try
        {
            return all.TryGetValue(name, out string? text) ? read(text) : null;
        }
        catch (Exception exception)
            when (exception is JsonException or ObjectFormatException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
