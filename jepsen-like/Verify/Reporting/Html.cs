using System.Net;
using System.Text;

namespace Keelson.Chaos.Reporting;

/// <summary>Collects markup. Everything that is interpolated is encoded, so a server's text stays text.</summary>
internal sealed class Html
{
    private readonly StringBuilder _text = new();

    public void Add(FormattableString markup) => _text.AppendFormat(
        CultureInfo.InvariantCulture,
        markup.Format,
        [.. markup.GetArguments().Select(static each => each is Html or ValueType ? each : Encode(each))]);

    public void AddEach<T>(IEnumerable<T> items, Func<T, FormattableString> markup) =>
        items.Select(markup).ToList().ForEach(Add);

    public void AddTable(IEnumerable<string> columns, IEnumerable<IEnumerable<string>> rows, string style = "")
    {
        Add($"<div class='scroll' tabindex='0'><table class='figures {style}'><tr>");
        AddEach(columns, static name => $"<th>{name}");
        foreach (IEnumerable<string> row in rows)
        {
            Add($"\n<tr>");
            AddEach(row, static cell => $"<td>{cell}");
        }

        Add($"</table></div>\n");
    }

    public override string ToString() => _text.ToString();

    private static string Encode(object? text) => WebUtility.HtmlEncode($"{text}");
}
