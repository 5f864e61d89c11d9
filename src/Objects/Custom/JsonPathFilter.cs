using Keelson.Objects.Patches;

namespace Keelson.Objects.Custom;

/// <summary>
/// The step <c>[?(…)]</c> of a path: selects the items of a list for which a value exists or a comparison holds.
/// </summary>
internal static class JsonPathFilter
{
    private const string OperatorCharacters = "!<>=";

    /// <param name="condition"><c>@.type=="Ready"</c>, for example.</param>
    /// <returns>Null if the text is no condition.</returns>
    public static Func<DocumentNode, IEnumerable<DocumentNode>>? Read(string condition)
    {
        int sign = condition.AsSpan().IndexOfAny(OperatorCharacters);
        if (sign < 0)
        {
            return ReadOperand(condition) is { } wanted ? Keep(item => wanted(item) is not null) : null;
        }

        string rest = condition[sign..].TrimStart(OperatorCharacters.ToCharArray());
        string comparison = condition[sign..^rest.Length];
        return ReadOperand(condition[..sign]) is { } left && ReadOperand(rest) is { } right
            ? Keep(item => Holds(comparison, Compare(left(item), right(item))))
            : null;
    }

    private static Func<DocumentNode, IEnumerable<DocumentNode>> Keep(Func<DocumentNode, bool> condition) =>
        value => value is DocumentList list ? list.Elements.Where(condition) : [];

    /// <summary>A filter cannot contain another one, because the first closing bracket has ended it.</summary>
    private static Func<DocumentNode, DocumentNode?>? ReadOperand(string operand)
    {
        string text = operand.Trim();
        DocumentScalar? literal = text switch
        {
            ['"', .. var inner, '"'] => new(ScalarKind.Text, inner),
            ['\'', .. var inner, '\''] => new(ScalarKind.Text, inner),
            "true" => DocumentScalar.True,
            "false" => DocumentScalar.False,
            _ => double.TryParse(text, CultureInfo.InvariantCulture, out _) ? new(ScalarKind.Number, text) : null,
        };
        return literal is not null ? _ => literal
            // A word whose quotes were forgotten matches nothing, but the table keeps its columns.
            : text.Length > 0 && text.All(char.IsLetterOrDigit) ? _ => null
            : JsonPath.Parse(text) is { } path ? item => path.Find(item) is [var found] ? found : null
            : null;
    }

    /// <summary>Null for values that cannot be compared.</summary>
    private static int? Compare(DocumentNode? left, DocumentNode? right) =>
        left is not DocumentScalar first || right is not DocumentScalar second || first.Kind != second.Kind ? null
        : first.Kind != ScalarKind.Number ? string.CompareOrdinal(first.Text, second.Text)
        : double.Parse(first.Text, CultureInfo.InvariantCulture)
            .CompareTo(double.Parse(second.Text, CultureInfo.InvariantCulture));

    private static bool Holds(string comparison, int? order) => comparison switch
    {
        "==" => order == 0,
        "!=" => order is not (null or 0),
        "<" => order < 0,
        "<=" => order <= 0,
        ">" => order > 0,
        ">=" => order >= 0,
        _ => false,
    };
}
