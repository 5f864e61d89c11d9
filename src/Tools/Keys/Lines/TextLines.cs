using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Keelson.Store;

namespace Keelson.Tools.Keys.Lines;

/// <summary>Keys as lines of fields with tabs between them (docs/formats/key-lines.md).</summary>
internal static class TextLines
{
    private const byte Tab = (byte)'\t';

    public static void WriteKey(IBufferWriter<byte> output, Bytes key)
    {
        EscapedText.WriteField(output, key.Span);
        output.Write("\n"u8);
    }

    /// <param name="ttlSeconds">Null to leave the lease out.</param>
    public static void Write(IBufferWriter<byte> output, KeyValue found, long? ttlSeconds)
    {
        EscapedText.WriteField(output, found.Key.Span);
        output.Write([Tab]);
        EscapedText.WriteField(output, found.Value.Span);
        Encoding.UTF8.GetBytes(ttlSeconds is null ? "\n" : $"\t{found.Lease}\t{ttlSeconds}\n", output);
    }

    /// <summary>For people: the line may not have the value's exact bytes.</summary>
    public static void Show(IBufferWriter<byte> output, KeyValue found) =>
        Write(output, found with { Value = ReadableJson.Of(found.Value) }, ttlSeconds: null);

    public static void Write(IBufferWriter<byte> output, WatchChange change)
    {
        Encoding.UTF8.GetBytes($"{change.KeyValue.ModRevision}\t{(change.IsDelete ? "delete" : "put")}\t", output);
        if (change.IsDelete)
        {
            WriteKey(output, change.KeyValue.Key);
        }
        else
        {
            Show(output, change.KeyValue);
        }
    }

    /// <summary>Null for a blank line.</summary>
    /// <exception cref="FormatException">The line is no record.</exception>
    public static KeyRecord? Read(ReadOnlySpan<byte> line)
    {
        // A line of spaces and a tab is a key with an empty value.
        if (!line.ContainsAnyExcept((byte)' '))
        {
            return null;
        }

        if (!Utf8.IsValid(line))
        {
            throw new FormatException("expected UTF-8, found other bytes: save the file as UTF-8");
        }

        List<Bytes> fields = [];
        int count = line.Count(Tab) + 1;
        if (count is not (2 or 4))
        {
            throw new FormatException(
                $"expected a key, a tab and a value, and perhaps a lease and its seconds, found {count - 1} tabs: "
                + @"write a tab within a value as \t, and leave --format out for JSON Lines");
        }

        foreach (Range field in line.Split(Tab))
        {
            fields.Add(EscapedText.ReadField(line[field]));
        }

        return count == 2
            ? new KeyRecord(fields[0], fields[1])
            : new KeyRecord(fields[0], fields[1], ReadNumber(fields[2]), ReadNumber(fields[3]));
    }

    private static long ReadNumber(Bytes text) =>
        long.TryParse(text.Span, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            ? number
            : throw new FormatException(
                $"expected a lease and its seconds as numbers, found {EscapedText.Show(text)}: "
                + @"write a tab within a value as \t");
}
