using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>
/// Replaces what a server takes from its clock, its revision or chance. Values are numbered as they first appear, so it
/// still shows whether one has changed, and requests can name them.
/// </summary>
internal sealed partial class Aliases
{
    private const string Now = "2020-01-01T00:00:00Z";

    private readonly DateTimeOffset _start = DateTimeOffset.UtcNow.AddMinutes(-1);
    private readonly StringBuilder _sent = new();

    private readonly Family[] _families =
    [
        new(Tokens(), "token-"), new(Uids(), "00000000-0000-0000-0000-000000000"), new(Versions(), "999999"),
        new(Suffixes(), "zz"), new(ClusterIPs(), "10.96.255."), new(NodePorts(), "29"),
    ];

    /// <summary>Puts the server's values into a request.</summary>
    public string Resolve(string text)
    {
        _sent.Append(text);
        return _families.Aggregate(text, static (result, family) => family.Resolve(result));
    }

    /// <param name="response">Is modified.</param>
    /// <param name="isStored">Otherwise its new values are forgotten, like those of a dry run.</param>
    public JsonNode Normalize(JsonNode response, bool isStored)
    {
        foreach (JsonObject value in response.Tree().OfType<JsonObject>())
        {
            NormalizeObject(value);
        }

        string text = Times().Replace(response.Text(), time =>
            DateTimeOffset.TryParse(time.Value, CultureInfo.InvariantCulture, out var at) && at > _start
                ? Now : time.Value);
        string sent = _sent.ToString();
        foreach (string prefix in Prefixes().Matches(sent).Select(static match => match.Value).Distinct())
        {
            // After the prefix 1, the rest of a six-digit revision can look like a random suffix.
            text = Regex.Replace(
                text, $@"(?<=(?<!Version\\*"":\\*)""{Regex.Escape(prefix)})[bcdfghj-np-tv-xz24-9]{{5}}\b", "zzzzz");
        }

        return JsonNode.Parse(_families.Aggregate(text, (result, family) => family.Replace(result, sent, isStored)))!;
    }

    private static void NormalizeObject(JsonObject value)
    {
        // The revision of a list also counts the server's own writes.
        if ((value.ContainsKey("items") || value.ContainsKey("rows"))
            && value.At("metadata.resourceVersion") is not null)
        {
            value["metadata"]!["resourceVersion"] = "any";
        }

        // Their order depends on the second of each write.
        if (value["managedFields"] is JsonArray entries)
        {
            value["managedFields"] = new JsonArray([.. entries.Select(static entry => entry?.DeepClone()).OrderBy(
                static entry => $"{entry.At("operation")} {entry.At("manager")} {entry.At("subresource")}",
                StringComparer.Ordinal)]);
        }

        // A review lists rules in the order of a Go map of bindings.
        foreach (JsonArray rules in
            value.ContainsKey("incomplete") ? value.Children().OfType<JsonArray>().ToList() : [])
        {
            value[rules.GetPropertyName()] = new JsonArray(
                [.. rules.Select(static rule => rule!.DeepClone()).OrderBy(JsonTrees.Text, StringComparer.Ordinal)]);
        }

        if (value["cells"] is JsonArray cells)
        {
            value["cells"] = JsonNode.Parse(Ages().Replace(cells.Text(), "0s"));
        }
    }

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z")]
    private static partial Regex Times();

    /// <summary>A part of a UID can look like one.</summary>
    [GeneratedRegex(@"(?<![\w-])(\d+[sdy])+(?![\w-])")]
    private static partial Regex Ages();

    [GeneratedRegex("""(?<="generateName":")[^"]{1,58}""")]
    private static partial Regex Prefixes();

    [GeneratedRegex("""(?<="continue":")[^"]+""")]
    private static partial Regex Tokens();

    [GeneratedRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex Uids();

    [GeneratedRegex("""(?<=resourceVersion\\*":\\*"|ResourceVersion in [a-z ]+(\(|: ))\d\d+""")]
    private static partial Regex Versions();

    [GeneratedRegex(@"(?<=kube-api-access-)[a-z0-9]{5}\b")]
    private static partial Regex Suffixes();

    [GeneratedRegex(@"\b10\.96\.\d+\.\d+\b")]
    private static partial Regex ClusterIPs();

    [GeneratedRegex(@"(?<=[Pp]ort(\\*"")?:|value: |\d:)3[0-2]\d{3}\b")]
    private static partial Regex NodePorts();

    /// <summary>
    /// Values of one sort. An alias is the prefix and three digits, and is a well-formed value itself.
    /// </summary>
    private sealed class Family(Regex pattern, string prefix)
    {
        private const int First = 100;

        private readonly List<string> _values = [];

        /// <summary>Values that the client chose stay as they are.</summary>
        public string Replace(string text, string sent, bool isStored)
        {
            List<string> values = isStored ? _values : [.. _values];
            return pattern.Replace(text, match =>
            {
                if (!values.Contains(match.Value) && !pattern.Matches(sent).Any(chosen => chosen.Value == match.Value))
                {
                    values.Add(match.Value);
                }

                return values.IndexOf(match.Value) is >= 0 and var index ? $"{prefix}{First + index}" : match.Value;
            });
        }

        /// <summary>An alias whose step was shrunk away means the newest value.</summary>
        public string Resolve(string text) => _values.Count == 0 ? text : Regex.Replace(
            text,
            $@"\b{Regex.Escape(prefix)}1(\d\d)\b",
            alias => _values[
                Math.Min(int.Parse(alias.Groups[1].Value, CultureInfo.InvariantCulture), _values.Count - 1)]);
    }
}
