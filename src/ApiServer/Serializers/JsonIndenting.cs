using Keelson.Client.Yaml;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Serializers;

/// <summary>Indents JSON as Go does.</summary>
internal static class JsonIndenting
{
    private const int Width = 2;

    /// <param name="json">JSON without white space, or a part of it.</param>
    /// <param name="depth">The depth at which the part begins.</param>
    /// <param name="previous">The character before the part.</param>
    public static void Write(PooledBuffer output, ReadOnlySpan<byte> json, int depth = 0, char previous = default)
    {
        for (int start = output.Length; !json.IsEmpty;)
        {
            char character = (char)json[0];
            bool isEnd = character is '}' or ']';
            bool isFirst = previous is '{' or '[';
            depth -= isEnd ? 1 : 0;
            if (isEnd != isFirst || previous == ',')
            {
                IndentedSize.Check(output.Length - start);
                BreakLine(output, depth);
            }

            int length = character == '"' ? LengthOfText(json) : 1;
            Copy(output, character == ':' ? ": "u8 : json[..length]);
            json = json[length..];
            depth += character is '{' or '[' ? 1 : 0;
            previous = character;
        }
    }

    /// <summary>Including quotation marks.</summary>
    private static int LengthOfText(ReadOnlySpan<byte> json)
    {
        int index = 1;
        while (index < json.Length && json[index] != '"')
        {
            index += json[index] == '\\' ? 2 : 1;
        }

        return index < json.Length ? index + 1 : throw new ObjectFormatException("unterminated string");
    }

    private static void BreakLine(PooledBuffer output, int depth)
    {
        int length = 1 + (depth * Width);
        Span<byte> line = output.GetSpan(length)[..length];
        line.Fill((byte)' ');
        line[0] = (byte)'\n';
        output.Advance(length);
    }

    private static void Copy(PooledBuffer output, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(output.GetSpan(bytes.Length));
        output.Advance(bytes.Length);
    }
}
