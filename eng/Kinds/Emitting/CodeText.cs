using System.Text;

namespace Keelson.Kinds.Emitting;

/// <summary>Builds indented C# source.</summary>
internal sealed class CodeText
{
    private const int SpacesPerLevel = 4;

    private readonly StringBuilder _text = new();
    private int _level;

    /// <summary>A string literal.</summary>
    public static string Literal(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>Adds a line; an empty one separates members.</summary>
    public void Line(string text = "")
    {
        _text.Append(' ', text.Length == 0 ? 0 : _level * SpacesPerLevel).Append(text).Append('\n');
    }

    /// <summary>Adds a heading and a body in braces.</summary>
    public void Block(string heading, Action body)
    {
        Line(heading);
        Line("{");
        _level++;
        body();
        _level--;
        Line("}");
    }

    /// <summary>Adds a method that returns a collection, and an empty line.</summary>
    public void ListMethod(string heading, IEnumerable<string> items)
    {
        Line($"{heading} =>");
        Line("[");
        foreach (string item in items)
        {
            Line($"    {item},");
        }

        Line("];");
        Line();
    }

    public void Summary(string text)
    {
        if (text.Length > 0)
        {
            string escaped = text.Replace("&", "&amp;", StringComparison.Ordinal)
                .Replace("<", "&lt;", StringComparison.Ordinal);
            Line($"/// <summary>{escaped}</summary>");
        }
    }

    public override string ToString() => _text.ToString();
}
