using System.Buffers;
using System.Globalization;
using System.Text;
using Keelson.Store;

namespace Keelson.Tools.Keys.Lines;

/// <summary>Bytes as text in UTF-8 that cannot move a terminal's cursor, or reorder what it shows.</summary>
internal static class EscapedText
{
    private const string Escapes = @"\\, \t, \n, \r or \x with two hexadecimal digits";

    private static readonly SearchValues<byte> Plain = SearchValues.Create(
        [.. Enumerable.Range(' ', '~' - ' ' + 1).Except(['\\', '"']).Select(static each => (byte)each)]);

    private enum Style
    {
        Field,
        Lines,
        Json,
    }

    /// <summary>Writes a field of a line, from which <see cref="ReadField"/> gets the same bytes.</summary>
    public static void WriteField(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes) =>
        Write(output, bytes, Style.Field);

    /// <summary>Keeps line ends, tabs and backslashes, so that a document stays what it is.</summary>
    public static void WriteLines(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes) =>
        Write(output, bytes, Style.Lines);

    /// <summary>
    /// Writes the inside of a JSON string. The encoders of .NET either escape all letters outside ASCII, or let the
    /// characters pass that reverse a line.
    /// </summary>
    /// <param name="bytes">Valid UTF-8.</param>
    public static void WriteJson(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes) =>
        Write(output, bytes, Style.Json);

    /// <summary>Whether a terminal only shows the character.</summary>
    public static bool IsHarmless(Rune rune) => Rune.GetUnicodeCategory(rune) is not (UnicodeCategory.Control
        or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);

    /// <summary>For a message.</summary>
    public static string Show(Bytes bytes)
    {
        const int bytesMax = 200;
        var output = new ArrayBufferWriter<byte>();
        WriteField(output, bytes.Span[..Math.Min(bytes.Length, bytesMax)]);
        return $"\"{Encoding.UTF8.GetString(output.WrittenSpan)}{(bytes.Length > bytesMax ? "..." : "")}\"";
    }

    /// <exception cref="FormatException">A backslash begins no escape.</exception>
    public static Bytes ReadField(ReadOnlySpan<byte> text)
    {
        byte[] bytes = new byte[text.Length];
        int length = 0;
        for (int next = text.IndexOf((byte)'\\'); next >= 0; next = text.IndexOf((byte)'\\'))
        {
            text[..next].CopyTo(bytes.AsSpan(length));
            (bytes[length + next], int used) = ReadEscape(text[(next + 1)..]);
            length += next + 1;
            text = text[(next + 1 + used)..];
        }

        text.CopyTo(bytes.AsSpan(length));
        return new Bytes(bytes.AsMemory(0, length + text.Length));
    }

    private static (byte Value, int Used) ReadEscape(ReadOnlySpan<byte> text) => text switch
    {
        [(byte)'\\', ..] => ((byte)'\\', 1),
        [(byte)'t', ..] => ((byte)'\t', 1),
        [(byte)'n', ..] => ((byte)'\n', 1),
        [(byte)'r', ..] => ((byte)'\r', 1),
        [(byte)'x', var high, var low, ..] when char.IsAsciiHexDigit((char)high) && char.IsAsciiHexDigit((char)low) =>
            (byte.Parse(text[1..3], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture), 3),
        _ => throw new FormatException(
            $"expected {Escapes}, found a backslash before {Show(text[..Math.Min(text.Length, 3)].ToArray())}: "
            + "write a backslash twice"),
    };

    private static void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes, Style style)
    {
        for (int next = bytes.IndexOfAnyExcept(Plain); next >= 0; next = bytes.IndexOfAnyExcept(Plain))
        {
            output.Write(bytes[..next]);
            bytes = bytes[next..];
            bool isValid = Rune.DecodeFromUtf8(bytes, out Rune rune, out int used) == OperationStatus.Done;
            if (isValid && IsKept(rune, bytes, style))
            {
                output.Write(bytes[..used]);
            }
            else
            {
                WriteEscape(output, rune, bytes[..used], style);
            }

            bytes = bytes[used..];
        }

        output.Write(bytes);
    }

    /// <param name="rest">Begins with the character.</param>
    private static bool IsKept(Rune rune, ReadOnlySpan<byte> rest, Style style) => rune.Value switch
    {
        '"' => style != Style.Json,
        '\\' or '\t' or '\n' => style == Style.Lines,
        '\r' => style == Style.Lines && rest.StartsWith("\r\n"u8),
        _ => IsHarmless(rune),
    };

    private static void WriteEscape(IBufferWriter<byte> output, Rune rune, ReadOnlySpan<byte> bytes, Style style)
    {
        int known = "\"\\\t\n\r"u8.IndexOf(bytes[0]);
        if (known >= 0)
        {
            output.Write([(byte)'\\', "\"\\tnr"u8[known]]);
        }
        else if (style == Style.Json)
        {
            Span<char> units = stackalloc char[2];
            foreach (char unit in units[..rune.EncodeToUtf16(units)])
            {
                WriteNumber(output, @"\u"u8, unit, "x4");
            }
        }
        else
        {
            foreach (byte each in bytes)
            {
                WriteNumber(output, @"\x"u8, each, "x2");
            }
        }
    }

    private static void WriteNumber(IBufferWriter<byte> output, ReadOnlySpan<byte> start, int number, string format)
    {
        output.Write(start);
        number.TryFormat(output.GetSpan(sizeof(int)), out int written, format, CultureInfo.InvariantCulture);
        output.Advance(written);
    }
}
