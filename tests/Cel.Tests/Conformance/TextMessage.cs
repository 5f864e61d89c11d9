using System.Text;
using System.Text.RegularExpressions;

namespace Keelson.Cel.Tests.Conformance;

/// <summary>A message in protobuf's text format, without a schema: fields, or the bytes of a scalar.</summary>
internal sealed partial class TextMessage
{
    private readonly List<(string Name, TextMessage Value)> _fields = [];

    public byte[] Bytes { get; private init; } = [];

    public string Text => Encoding.UTF8.GetString(Bytes);

    public IReadOnlyList<(string Name, TextMessage Value)> Fields => _fields;

    public TextMessage? this[string name] => All(name).FirstOrDefault();

    public static TextMessage Parse(string text) => ReadFields(
        new Queue<string>(
            Tokens().Matches(text).Select(static match => match.Value).Where(static token => token[0] != '#')));

    public IEnumerable<TextMessage> All(string name) =>
        _fields.Where(field => field.Name == name).Select(static field => field.Value);

    private static TextMessage ReadFields(Queue<string> tokens)
    {
        var message = new TextMessage();
        while (tokens.TryDequeue(out string? name) && name is not ("}" or ">"))
        {
            message._fields.Add((name, ReadValue(tokens)));
        }

        return message;
    }

    private static TextMessage ReadValue(Queue<string> tokens)
    {
        List<byte> bytes = [];
        string token = tokens.Dequeue();
        if (token[0] is not ('"' or '\''))
        {
            return token is "{" or "<" ? ReadFields(tokens) : new TextMessage { Bytes = Encoding.UTF8.GetBytes(token) };
        }

        // Strings that follow each other are one.
        for (; token.Length > 0; token = tokens.TryPeek(out string? next) && next[0] is '"' or '\''
            ? tokens.Dequeue()
            : "")
        {
            bytes.AddRange(Pieces().Matches(token[1..^1]).SelectMany(static piece => Unescape(piece.Value)));
        }

        return new TextMessage { Bytes = [.. bytes] };
    }

    private static byte[] Unescape(string piece) => piece switch
    {
        ['\\', 'x' or 'X', .. var digits] => [Convert.ToByte(digits, 16)],
        ['\\', 'u' or 'U', .. var digits] => Encoding.UTF8.GetBytes(char.ConvertFromUtf32(Convert.ToInt32(digits, 16))),
        ['\\', >= '0' and <= '7', ..] => [Convert.ToByte(piece[1..], 8)],
        ['\\', var letter] when "abfnrtv".IndexOf(letter, StringComparison.Ordinal) is >= 0 and var index =>
            [(byte)"\a\b\f\n\r\t\v"[index]],
        ['\\', var letter] => [(byte)letter],
        _ => Encoding.UTF8.GetBytes(piece),
    };

    [GeneratedRegex("""#.*|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|\[[^\]]*\]|[{}<>]|[\w.+-]+""")]
    private static partial Regex Tokens();

    [GeneratedRegex(@"\\(?:[xX][0-9a-fA-F]{1,2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8}|[0-7]{1,3}|.)|[^\\]+")]
    private static partial Regex Pieces();
}
