using System.Text;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.Objects.Json;

namespace Keelson.Objects.Tests.Json;

/// <summary>Goal: the end of a value is found wherever its strings and escapes cross the blocks.</summary>
public sealed class JsonExtentTests
{
    /// <summary>What could be mistaken for the end of a string or of a value.</summary>
    private static readonly string[] Pieces = [@"\\", @"\""", "{", "}", "[", "]", "a", "é", @"\n", "0123456789"];

    [Test]
    public void LengthOf_RandomValues_EndsWhereTheyEnd()
    {
        var random = new Random(1);
        for (int round = 0; round < 5000; round++)
        {
            string value = Container(random, depth: 0);
            byte[] text = Encoding.UTF8.GetBytes($"{value},{Text(random)}]}}");

            Assert.That(JsonExtent.LengthOf(text), Is.EqualTo(Encoding.UTF8.GetByteCount(value)), value);
        }
    }

    [TestCase("{")]
    [TestCase("""{"a":"}""")]
    [TestCase("""{"a":["0123456789abcdef\"]}""")]
    public void LengthOf_ValueThatIsCutOff_Throws(string text) =>
        Assert.Throws<JsonException>(() => JsonExtent.LengthOf(Encoding.UTF8.GetBytes(text)));

    [Test]
    public void Skip_InAnOwnDocument_KeepsOffsetsAndWhatFollows()
    {
        ReadOnlySpan<byte> text = """{"a":{"}":[1]},"b":[[]],"c":{"d":2},"e":3}"""u8;
        var reader = new JsonObjectReader(text) { IsOwn = true };
        var copy = new PooledBuffer();
        reader.BeginObject();
        for (int skipped = 0; skipped < 2 && reader.NextProperty(); skipped++)
        {
            reader.Skip();
        }

        reader.NextProperty();
        reader.CopyTo(new JsonWriter(copy));
        reader.NextProperty();

        Assert.That(
            (Encoding.UTF8.GetString(copy.Written), reader.Offset, reader.Int32(), reader.NextProperty()),
            Is.EqualTo(("""{"d":2}""", text.Length - 2L, 3, false)));
        copy.Release();
    }

    private static string Container(Random random, int depth)
    {
        IEnumerable<string> values = Enumerable.Range(0, random.Next(4))
            .Select(_ => depth < 5 && random.Next(2) == 0 ? Container(random, depth + 1) : Text(random));
        return random.Next(2) == 0
            ? $"[{string.Join(',', values)}]"
            : $"{{{string.Join(',', values.Select(value => $"{Text(random)}:{value}"))}}}";
    }

    private static string Text(Random random) => $"\"{string.Concat(random.GetItems(Pieces, random.Next(8)))}\"";
}
