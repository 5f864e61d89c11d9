using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// An autoscaler's metrics in the JSON form of autoscaling/v1 annotations, which is flatter than the fields of today's
/// version (kubernetes, pkg/apis/autoscaling/v1/conversion.go).
/// </summary>
/// <param name="value">The field with the amounts: "target" in the spec, "current" in the status.</param>
internal sealed class MetricForm(string value)
{
    public static readonly MetricForm ForTarget = new("target");
    public static readonly MetricForm ForCurrent = new("current");

    /// <summary>Metric types; in lower case they are field names.</summary>
    private static readonly string[] Sources = ["object", "pods", "resource", "containerResource", "external"];

    public JsonObject Flatten(JsonObject metric) => Convert(metric, FlattenSource);

    public JsonObject Nest(JsonObject metric) => Convert(metric, NestSource);

    private static JsonObject Convert(JsonObject metric, Func<string, JsonObject, JsonObject> convert)
    {
        var result = new JsonObject { ["type"] = metric["type"]?.DeepClone() };
        foreach (string source in Sources)
        {
            if (metric[source] is JsonObject found)
            {
                result[source] = convert(source, found);
            }
        }

        return result;
    }

    private static void Copy(JsonNode? from, JsonObject to, string name)
    {
        if (from is not null)
        {
            to[name] = from.DeepClone();
        }
    }

    private static string NameOfSelector(string source) => source == "external" ? "metricSelector" : "selector";

    /// <summary>In the order in which Kubernetes writes them.</summary>
    private string[] FieldsOf(string source) => source switch
    {
        "object" => ["target", "metricName", $"{value}Value", "selector", "averageValue"],
        "pods" => ["metricName", $"{value}AverageValue", "selector"],
        "resource" => ["name", $"{value}AverageUtilization", $"{value}AverageValue"],
        "containerResource" => ["name", $"{value}AverageUtilization", $"{value}AverageValue", "container"],
        _ => ["metricName", "metricSelector", $"{value}Value", $"{value}AverageValue"],
    };

    /// <summary>Keeps the fields that version 1 has for this source, and adds the amount that it requires.</summary>
    private JsonObject Normalize(string source, JsonObject flat)
    {
        var result = new JsonObject();
        foreach (string name in FieldsOf(source))
        {
            Copy(flat[name] ?? (name == RequiredAmount(source) ? JsonValue.Create("0") : null), result, name);
        }

        return result;
    }

    /// <summary>Fields that version 1 always has.</summary>
    private string? RequiredAmount(string source) => source switch
    {
        "object" => $"{value}Value",
        "external" when value == "current" => $"{value}Value",
        "pods" => $"{value}AverageValue",
        "resource" or "containerResource" when value == "current" => $"{value}AverageValue",
        _ => null,
    };

    private string NameOfAverage(string source) => source == "object" ? "averageValue" : $"{value}AverageValue";

    private JsonObject FlattenSource(string source, JsonObject nested)
    {
        var flat = new JsonObject();
        JsonNode? amounts = nested[value];
        Copy(nested["describedObject"], flat, "target");
        Copy(nested["name"], flat, "name");
        Copy(nested["container"], flat, "container");
        Copy(nested["metric"]?["name"], flat, "metricName");
        Copy(nested["metric"]?["selector"], flat, NameOfSelector(source));
        Copy(amounts?["value"], flat, $"{value}Value");
        Copy(amounts?["averageUtilization"], flat, $"{value}AverageUtilization");
        Copy(amounts?["averageValue"], flat, NameOfAverage(source));
        return Normalize(source, flat);
    }

    private JsonObject NestSource(string source, JsonObject sent)
    {
        JsonObject flat = Normalize(source, sent);
        var nested = new JsonObject();
        var amounts = new JsonObject();
        Copy(flat["target"], nested, "describedObject");
        Copy(flat["name"], nested, "name");
        Copy(flat["container"], nested, "container");
        Copy(flat[$"{value}Value"], amounts, "value");
        Copy(flat[NameOfAverage(source)], amounts, "averageValue");
        Copy(flat[$"{value}AverageUtilization"], amounts, "averageUtilization");
        if (source is not ("resource" or "containerResource"))
        {
            var metric = new JsonObject();
            Copy(flat["metricName"], metric, "name");
            Copy(flat[NameOfSelector(source)], metric, "selector");
            nested["metric"] = metric;
        }

        if (value == "target")
        {
            Decide(source, amounts);
        }

        nested[value] = amounts;
        return nested;
    }

    /// <summary>Version 1 has no type field; the type follows from the amount that is set.</summary>
    private static void Decide(string source, JsonObject amounts)
    {
        bool isValue = source switch
        {
            "object" => amounts["averageValue"] is null,
            "external" => amounts["value"] is not null,
            _ => false,
        };
        amounts["type"] =
            isValue ? "Value" : amounts["averageUtilization"] is not null ? "Utilization" : "AverageValue";
        if (!isValue && (string?)amounts["value"] == "0")
        {
            // Version 1 required the field; it has no meaning here.
            amounts.Remove("value");
        }
    }
}
