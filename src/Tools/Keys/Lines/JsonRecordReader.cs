using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;
using Keelson.Store;

namespace Keelson.Tools.Keys.Lines;

/// <summary>
/// Reads a line that <see cref="JsonLines"/> or a person wrote. It refuses unknown members, because other tools' files
/// have the same names with other meanings: etcdctl's "key" is Base64.
/// </summary>
internal sealed class JsonRecordReader
{
    private const string Example = """{"key":"a","value":"b"}""";

    private Bytes? _key;
    private Bytes? _value;
    private long? _lease;
    private long? _ttlSeconds;

    /// <summary>Null for a blank line.</summary>
    /// <exception cref="FormatException">The line is no record.</exception>
    public static KeyRecord? Read(ReadOnlySpan<byte> line)
    {
        line = line.Trim(" \t"u8);
        if (line.IsEmpty)
        {
            return null;
        }

        if (!Utf8.IsValid(line))
        {
            throw new FormatException("expected UTF-8, found other bytes: save the file as UTF-8");
        }

        if (line[0] != '{')
        {
            throw new FormatException(
                $"expected an object such as {Example}, found {EscapedText.Show(line.ToArray())}: "
                + "give each key a line of its own, or add --format text for fields with tabs");
        }

        try
        {
            return new JsonRecordReader().ReadObject(line);
        }
        catch (JsonException exception)
        {
            throw new FormatException(
                $"expected one whole JSON object on the line, found an error at byte {exception.BytePositionInLine + 1}"
                + ": correct it, or export again if the file is cut short",
                exception);
        }
        catch (InvalidOperationException exception)
        {
            throw new FormatException(
                "expected text, found half a surrogate pair: write such bytes as keyBase64 or valueBase64", exception);
        }
    }

    private static Bytes ReadText(ref Utf8JsonReader reader, string name)
    {
        RequireString(ref reader, name);
        byte[] bytes = new byte[reader.ValueSpan.Length];
        return new Bytes(bytes.AsMemory(0, reader.CopyString(bytes)));
    }

    private static Bytes ReadBase64(ref Utf8JsonReader reader, string name)
    {
        RequireString(ref reader, name);
        return reader.TryGetBytesFromBase64(out byte[]? bytes)
            ? bytes
            : throw new FormatException($"expected Base64 with its padding in \"{name}\", found other text");
    }

    private static void RequireString(ref Utf8JsonReader reader, string name)
    {
        if (reader.TokenType != JsonTokenType.String)
        {
            throw new FormatException(
                $"expected a string in \"{name}\", found other JSON: put it in quotes, and escape those within it");
        }
    }

    private static long ReadNumber(ref Utf8JsonReader reader, string name) =>
        reader.TokenType is JsonTokenType.Number or JsonTokenType.String
        && long.TryParse(reader.ValueSpan, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number)
            ? number
            : throw new FormatException($"expected a whole number in \"{name}\", found something else");

    private static void Set<T>(ref T? member, T value, string name)
        where T : struct
    {
        if (member is not null)
        {
            throw new FormatException($"expected one {name}, found two: remove one");
        }

        member = value;
    }

    private KeyRecord ReadObject(ReadOnlySpan<byte> line)
    {
        var reader = new Utf8JsonReader(line);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = reader.GetString()!;
            reader.Read();
            ReadMember(ref reader, name);
        }

        // This throws if anything follows the object.
        reader.Read();
        if (_key is null || _value is null)
        {
            throw new FormatException($"expected a key and a value, as in {Example}, found only one or none");
        }

        return _lease is null == _ttlSeconds is null
            ? new KeyRecord(_key.Value, _value.Value, _lease ?? 0, _ttlSeconds ?? 0)
            : throw new FormatException(
                "expected \"lease\" and \"ttl\" together, found one of them: remove it for a key that is to stay");
    }

    private void ReadMember(ref Utf8JsonReader reader, string name)
    {
        switch (name)
        {
            case "key":
                Set(ref _key, ReadText(ref reader, name), "key");
                break;
            case "keyBase64":
                Set(ref _key, ReadBase64(ref reader, name), "key");
                break;
            case "value":
                Set(ref _value, ReadText(ref reader, name), "value");
                break;
            case "valueBase64":
                Set(ref _value, ReadBase64(ref reader, name), "value");
                break;
            case "lease":
                Set(ref _lease, ReadNumber(ref reader, name), name);
                break;
            case "ttl":
                Set(ref _ttlSeconds, ReadNumber(ref reader, name), name);
                break;
            case "createRevision" or "modRevision" or "version":
                // The store that takes the key counts these itself.
                reader.Skip();
                break;
            default:
                throw new FormatException(
                    $"expected key, value, keyBase64, valueBase64, lease or ttl, found {EscapedText.Show(name)}: "
                    + "rename or remove it");
        }
    }
}
