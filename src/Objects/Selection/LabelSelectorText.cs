namespace Keelson.Objects.Selection;

/// <summary>
/// Parses label selectors: <c>app=web,tier in (front, back),!old</c> (apimachinery, labels/selector.go).
/// </summary>
internal static class LabelSelectorText
{
    /// <summary>All requirements must hold; none for an empty text.</summary>
    /// <exception cref="FormatException">The selector is invalid; the message says why.</exception>
    public static IReadOnlyList<LabelRequirement> Parse(string text)
    {
        List<LabelRequirement> requirements = [];
        foreach (string part in Split(text))
        {
            requirements.Add(ParseOne(part.Trim()));
        }

        return requirements;
    }

    /// <summary>Splits at commas outside of parentheses.</summary>
    private static IEnumerable<string> Split(string text)
    {
        int start = 0;
        int depth = 0;
        for (int index = 0; index < text.Length; index++)
        {
            depth += text[index] switch { '(' => 1, ')' => -1, _ => 0 };
            if (text[index] == ',' && depth == 0)
            {
                yield return text[start..index];
                start = index + 1;
            }
        }

        if (start > 0 || text.AsSpan().Trim().Length > 0)
        {
            yield return text[start..];
        }
    }

    private static LabelRequirement ParseOne(string text)
    {
        if (text.StartsWith('!'))
        {
            return new LabelRequirement(Key(text[1..], text), LabelOperator.DoesNotExist, []);
        }

        if (text.EndsWith(')') && text.Split((char[]?)null, 3, StringSplitOptions.RemoveEmptyEntries) is [var key, ..])
        {
            return ParseSet(key, text[key.Length..].Trim(), text);
        }

        int sign = text.AsSpan().IndexOfAny("=!<>");
        if (sign < 0)
        {
            return new LabelRequirement(Key(text, text), LabelOperator.Exists, []);
        }

        (LabelOperator operation, int length) = text[sign..] switch
        {
            ['=', '=', ..] => (LabelOperator.In, 2),
            ['=', ..] => (LabelOperator.In, 1),
            ['!', '=', ..] => (LabelOperator.NotIn, 2),
            ['>', ..] => (LabelOperator.GreaterThan, 1),
            ['<', ..] => (LabelOperator.LessThan, 1),
            _ => throw Error(text, "expected an operator after the key"),
        };
        string value = text[(sign + length)..].Trim();
        bool isOrder = operation is LabelOperator.GreaterThan or LabelOperator.LessThan;
        return isOrder && !long.TryParse(value, CultureInfo.InvariantCulture, out _)
            ? throw Error(text, "for 'Gt', 'Lt' operators, the value must be an integer")
            : new LabelRequirement(Key(text[..sign], text), operation, [Value(value, text)]);
    }

    private static LabelRequirement ParseSet(string key, string rest, string text)
    {
        int open = rest.IndexOf('(', StringComparison.Ordinal);
        LabelOperator operation = (open < 0 ? rest : rest[..open].TrimEnd()) switch
        {
            "in" => LabelOperator.In,
            "notin" => LabelOperator.NotIn,
            _ => throw Error(text, "expected \"in\" or \"notin\" before the brackets"),
        };
        IEnumerable<string> values = rest[(open + 1)..^1].Split(',').Select(value => Value(value.Trim(), text));
        return new LabelRequirement(Key(key, text), operation, [.. values]);
    }

    private static string Key(string key, string text)
    {
        key = key.Trim();
        return Names.FaultsOfQualifiedName(key) is { Count: > 0 } errors
            ? throw Error(text, string.Join("; ", errors))
            : key;
    }

    private static string Value(string value, string text) =>
        Names.FaultsOfLabelValue(value) is { Count: > 0 } errors ? throw Error(text, string.Join("; ", errors)) : value;

    private static FormatException Error(string text, string why) =>
        new($"unable to parse requirement \"{text}\": {why}");
}
