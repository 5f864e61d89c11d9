using System.Text;

namespace Keelson.Objects.Patches;

/// <summary>
/// Formats values and types as Go prints them, because Kubernetes' error messages quote patches in this form.
/// </summary>
internal static class GoText
{
    /// <summary><c>map[name:web ports:[80 443]]</c>, with sorted names.</summary>
    public static string Of(DocumentNode value)
    {
        var text = new StringBuilder();
        Append(text, value);
        return text.ToString();
    }

    /// <summary>JSON as Go's encoder writes it, which escapes the characters of HTML.</summary>
    public static string EscapeHtml(string json) =>
        new StringBuilder(json).Replace("<", @"\u003c").Replace(">", @"\u003e").Replace("&", @"\u0026").ToString();

    /// <summary>The Go type that an untyped JSON value is decoded to.</summary>
    public static string TypeOf(DocumentNode value) => value switch
    {
        DocumentObject => "map[string]interface {}",
        DocumentList => "[]interface {}",
        DocumentScalar { Kind: ScalarKind.Text } => "string",
        DocumentScalar { Kind: ScalarKind.Bool } => "bool",
        DocumentScalar { Kind: ScalarKind.Number } number =>
            long.TryParse(number.Text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _)
                ? "int64"
                : "float64",
        _ => "<nil>",
    };

    /// <summary>The type name in messages of Go's JSON decoder.</summary>
    public static string JsonTypeOf(DocumentNode value) => value switch
    {
        DocumentObject => "object",
        DocumentList => "array",
        DocumentScalar { Kind: ScalarKind.Text } => "string",
        DocumentScalar { Kind: ScalarKind.Bool } => "bool",
        DocumentScalar { Kind: ScalarKind.Number } => "number",
        _ => "null",
    };

    private static void Append(StringBuilder text, DocumentNode value)
    {
        switch (value)
        {
            case DocumentObject found:
                text.Append("map[");
                AppendMembers(text, found);
                text.Append(']');
                break;
            case DocumentList list:
                text.Append('[');
                AppendElements(text, list);
                text.Append(']');
                break;
            case DocumentScalar scalar:
                text.Append(scalar.IsNull ? "<nil>" : scalar.Text);
                break;
        }
    }

    private static void AppendMembers(StringBuilder text, DocumentObject value)
    {
        string separator = "";
        foreach ((string name, DocumentNode member) in value.Members.OrderBy(
            member => member.Key, StringComparer.Ordinal))
        {
            text.Append(separator).Append(name).Append(':');
            Append(text, member);
            separator = " ";
        }
    }

    private static void AppendElements(StringBuilder text, DocumentList list)
    {
        string separator = "";
        foreach (DocumentNode element in list.Elements)
        {
            text.Append(separator);
            Append(text, element);
            separator = " ";
        }
    }
}
