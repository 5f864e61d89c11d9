using System.Buffers;
using System.Text;
using System.Text.Json;
using Keelson.Store;
using Keelson.Tools.Keys.Lines;

namespace Keelson.Cli.Tests.Keys;

/// <summary>Goal: lines carry any bytes, are safe to print, and are read as people save them.</summary>
internal sealed class KeyLinesTests
{
    private const string First = """{"key":"å","value":"1"}""";
    private const string Second = """{"key":"b","value":""}""";

    [Test]
    public async Task Bytes_OfAnyKind_AreReadAsWritten([Values(KeyFormat.Text, KeyFormat.JsonLines)] KeyFormat format)
    {
        Bytes[] pieces =
        [
            .. Enumerable.Range(0, 256).Select(static each => (Bytes)new[] { (byte)each }),
            "\uFEFF", "\u202E", "\u009B", "\u2028", "\U000E0041", "😀", "\r\n", @"\x41", new byte[] { 0xE2, 0x82 },
        ];
        KeyRecord[] records =
        [
            .. from first in pieces
               from second in pieces
               select new KeyRecord((byte[])[.. first.Span, .. second.Span], second),
            new(" ", ""), new("long", new string('é', 200_000), long.MinValue, 5),
        ];
        var output = new ArrayBufferWriter<byte>();
        foreach (KeyRecord record in records)
        {
            var found = new KeyValue { Key = record.Key, Value = record.Value, Lease = record.Lease };
            long? seconds = record.Lease == 0 ? null : record.TtlSeconds;
            if (format == KeyFormat.Text)
            {
                TextLines.Write(output, found, seconds);
            }
            else
            {
                JsonLines.Write(output, found, seconds);
            }
        }

        Assert.That((await ReadAsync(output.WrittenSpan.ToArray(), format)).SequenceEqual(records));
        string text = new UTF8Encoding(false, throwOnInvalidBytes: true).GetString(output.WrittenSpan);
        Assert.That(text, Does.Not.Match(@"[\p{Cc}\p{Cf}\p{Zl}\p{Zp}-[\t\n]]|\uDB40").And.Contain("😀"));
    }

    [TestCase("""{"l\u0027\u00e9t\u00E9":"\u6771 \uD83D\uDE00"}""", """{"l'été":"東 😀"}""")]
    [TestCase("""["\u001B[2J\u009B\u202E\u2028"]""", """["\\u001B[2J\\u009B\\u202E\\u2028"]""")]
    [TestCase("""["\uDB40\uDC41\uD83D\u00C9\uDE00"]""", """["\\uDB40\\uDC41\\uD83DÉ\\uDE00"]""")]
    [TestCase("""["\u0022\u005C\\u00C9"]""", """["\\u0022\\u005C\\\\u00C9"]""")]
    [TestCase("[\"\u202E\\u00C9\"]", """["\xe2\x80\xaeÉ"]""")]
    [TestCase(@"C:\u00C9", @"C:\\u00C9")]
    [TestCase("""["\u00C9"] \u""", """["\\u00C9"] \\u""")]
    public void ShownLine_OfJson_HasOnlyHarmlessCharactersInPlaceOfEscapes(string value, string shown)
    {
        var output = new ArrayBufferWriter<byte>();
        TextLines.Show(output, new KeyValue { Key = "k", Value = value });
        Assert.That(Encoding.UTF8.GetString(output.WrittenSpan), Is.EqualTo($"k\t{shown}\n"));
    }

    [Test]
    public void JsonLine_IsReadByAnotherParser()
    {
        const string Value = "\"\\\0\e\u202E\U000E0041é";
        var output = new ArrayBufferWriter<byte>();
        JsonLines.Write(output, new KeyValue { Key = "k", Value = Value, Lease = long.MaxValue }, ttlSeconds: 3);
        JsonElement line = JsonElement.Parse(output.WrittenSpan);
        Assert.That(line.GetProperty("value").GetString(), Is.EqualTo(Value));
        Assert.That(line.GetProperty("lease").GetString(), Is.EqualTo("9223372036854775807"));
    }

    [Test]
    public async Task File_AsPeopleSaveIt_HasTheSameRecords(
        [Values("utf-8", "utf-16", "utf-16BE")] string encoding, [Values("\n", "\r\n", "\r")] string end)
    {
        byte[] file = Encoding.GetEncoding(encoding).GetBytes($"\uFEFF{First}{end} {end}\uFEFF {Second} {end}{end}");
        Assert.That(await ReadAsync(file), Is.EqualTo(new KeyRecord[] { new("å", "1"), new("b", "") }));
    }

    [TestCase("""{"key":"a","value":"b""", "cut short")]
    [TestCase("""{"key":"a","value":"b"}{"key":"c","value":"d"}""", "at byte 24")]
    [TestCase("""[{"key":"a","value":"b"}]""", "a line of its own")]
    [TestCase("""{"key":"a"}""", "a key and a value")]
    [TestCase("""{"key":"","value":"b"}""", "an empty one")]
    [TestCase("""{"key":"a","value":{"b":1}}""", "a string in \"value\"")]
    [TestCase("""{"key":"a","value":"b","valueBase64":"Yg=="}""", "one value, found two")]
    [TestCase("""{"key":"a","valueBase64":"?"}""", "Base64")]
    [TestCase("""{"key":"a","value":"\ud800"}""", "surrogate")]
    [TestCase("""{"key":"YQ==","create_revision":2,"value":"Yg=="}""", "\"create_revision\"")]
    [TestCase("""{"key":"a","value":"b","\u001b":1}""", @"\x1b")]
    [TestCase("""{"key":"a","value":"b","lease":"7"}""", "together")]
    [TestCase("""{"key":"a","value":"b","lease":"7","ttl":-1}""", "found -1")]
    [TestCase("""{"key":"a","value":"b","lease":"0","ttl":1}""", "a lease for the seconds")]
    [TestCase("""{"key":"å","value":"b"}""", "save the file as UTF-8")]
    public Task JsonLine_ThatIsBad_IsNamed(string line, string advice) => Assert.ThatAsync(
        () => ReadAsync(Encoding.Latin1.GetBytes($"{Second}\r\n\r\n{line}")),
        Throws.TypeOf<IOException>().With.Message.StartsWith("file, line 3: expected").And.Message.Contains(advice));

    [TestCase("a b", "found 0 tabs")]
    [TestCase("a\tb\tc\td", "as numbers")]
    [TestCase("a\tC:\\data", "a backslash twice")]
    [TestCase("a\t\\x4", "a backslash twice")]
    [TestCase("a\tå", "save the file as UTF-8")]
    public Task TextLine_ThatIsBad_IsNamed(string line, string advice) => Assert.ThatAsync(
        () => ReadAsync(Encoding.Latin1.GetBytes(line), KeyFormat.Text),
        Throws.TypeOf<IOException>().With.Message.StartsWith("file, line 1: expected").And.Message.Contains(advice));

    private static async Task<List<KeyRecord>> ReadAsync(byte[] file, KeyFormat format = KeyFormat.JsonLines)
    {
        var reader = new RecordReader(new MemoryStream(file), "file", format);
        List<KeyRecord> records = [];
        while (await reader.ReadAsync(CancellationToken.None) is { } record)
        {
            records.Add(record);
        }

        return records;
    }
}
