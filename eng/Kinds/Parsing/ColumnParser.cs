namespace Keelson.Kinds.Parsing;

/// <summary>Parses a column. The heading may contain spaces and ends with a colon.</summary>
internal static class ColumnParser
{
    public const string Word = "column";
    public const string Expectation =
        "expected \"column NAME\", \"column NAME of FIELD\", \"column NAME: FIELD\" or \"column NAME: "
        + "CLASS.FUNCTION(FIELD,...)\", the last two with integer, boolean, date, format(NAME) or else(TEXT)";

    /// <summary>The metadata type describes the columns that most tables have.</summary>
    private const string DefaultOwner = "metadata";

    /// <returns>Null if the line describes no column.</returns>
    public static DescribedColumn? Parse(SourceLine line)
    {
        string text = line.Text[Word.Length..].Trim();
        return text.Split(": ") switch
        {
            [{ Length: > 0 } heading, var value] => ParseValue(Begin(line, heading), value.Split(' ')),
            [_] when text.Split(" of ") is [{ Length: > 0 } heading, .. var owner] and { Length: < 3 } =>
                Begin(line, heading) with { Owner = owner is [var path] ? path : DefaultOwner },
            _ => null,
        };
    }

    private static DescribedColumn Begin(SourceLine line, string heading) =>
        new() { Line = line.Number, Name = heading.TrimEnd('*'), IsWide = heading.EndsWith('*') };

    private static DescribedColumn? ParseValue(DescribedColumn column, string[] words)
    {
        WordText value = WordText.Parse(words[0]);
        DescribedColumn described = value.Arguments.Length == 0
            ? column with { Paths = [value.Name] }
            : column with { Function = value.Name, Paths = value.Arguments };
        return words[1..].Aggregate<string, DescribedColumn?>(described, static (column, word) =>
            column is null ? null : ReadAttribute(column, WordText.Parse(word)));
    }

    private static DescribedColumn? ReadAttribute(DescribedColumn column, WordText word) => word switch
    {
        { Name: "integer" or "boolean" or "date", Arguments: [] } => column with { Type = word.Name },
        { Name: "format", Arguments: [var format] } => column with { Format = format },
        { Name: "else", Arguments: [var text] } => column with { Absent = text },
        _ => null,
    };
}
