using System.Text;

namespace Keelson.NodeAgent.Stats;

/// <summary>Prometheus' text format, for series that are read at each scrape and come and go with pods.</summary>
internal sealed class MetricsPage
{
    private readonly OrderedDictionary<string, StringBuilder> _families = new(StringComparer.Ordinal);

    /// <summary>Without braces, so that more can be appended after a comma.</summary>
    public static string LabelsOf(params ReadOnlySpan<(string Name, string Value)> labels)
    {
        var text = new StringBuilder();
        foreach ((string name, string value) in labels)
        {
            string escaped = value.Replace("\\", "\\\\", StringComparison.Ordinal)
                .Replace("\"", "\\\"", StringComparison.Ordinal).Replace("\n", "\\n", StringComparison.Ordinal);
            text.Append(text.Length > 0 ? "," : "").Append(name).Append("=\"").Append(escaped).Append('"');
        }

        return text.ToString();
    }

    /// <summary>A name that ends in _total is a counter's.</summary>
    public void Add(string name, string help, string labels, double value)
    {
        if (!_families.TryGetValue(name, out StringBuilder? text))
        {
            string type = name.EndsWith("_total", StringComparison.Ordinal) ? "counter" : "gauge";
            _families[name] = text = new StringBuilder($"# HELP {name} {help}\n# TYPE {name} {type}\n");
        }

        text.Append(
            CultureInfo.InvariantCulture, $"{name}{(labels.Length > 0 ? $"{{{labels}}}" : "")} {value:0.#########}\n");
    }

    public override string ToString() => string.Concat(_families.Values);
}
