using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: an index is stored as its page says, so that every later release reads it.</summary>
public sealed partial class IndexFormatTests : StoreFixture
{
    [Test]
    public async Task Index_OfThePagesExample_IsStoredAsShown()
    {
        StoreCollection<SampleOrder> orders = Store.GetCollection<SampleOrder>("orders/");
        await orders.PutAsync("7", new SampleOrder("ada", 5));
        await orders.AddIndex("customer", order => (order.Customer, order.Day)).BuildAsync();
        string page = await File.ReadAllTextAsync($"{Path.GetDirectoryName(Here())}/../../../docs/formats/index.md");
        string shown = Hexadecimal().Replace(
            page.Split("```text\n")[1].Split("\n```")[0],
            static each => TextOf(Convert.FromHexString(each.Groups[1].Value)));

        IEnumerable<string> stored = Store.Enumerate(KeyRange.Prefix("keelson/"))
            .Where(static each => !each.Key.Span.EndsWith("%1"u8))
            .Select(static each => $"{TextOf(each.Key)} = {TextOf(each.Value)}".TrimEnd(' '));
        Assert.That(string.Join('\n', stored), Is.EqualTo(shown));
    }

    [Test]
    public async Task Keys_OfEveryType_HaveTheBytesOfFormat2()
    {
        StoreCollection<int> items = Store.GetCollection<int>("a/");
        var time = new DateTime(1, 1, 2, 0, 0, 0, DateTimeKind.Utc);
        items.AddIndex(
            "all", _ => ((int?)null, "\0", 1UL, -2.0, time, DateOnly.FromDateTime(time), Guid.AllBitsSet, -1.5m));
        await items.PutAsync("1", 0);

        Assert.That(
            Convert.ToHexString(Store.Get("keelson/index/a/\0=1")!.Value.Span),
            Is.EqualTo(string.Concat(
                "313D", "01", "0200FF0001", "030000000000000001", "033FFFFFFFFFFFFFFF", "03800000C92A69C000",
                "038000000000000001", $"04{new string('F', 32)}", $"0500{new string('F', 31)}E",
                "FFFFFFFFEFD818D0E0ED7ECF77FFFFFF", "00")));
    }

    private static string TextOf(Bytes bytes) => Encoding.Latin1.GetString(bytes.Span);

    private static string Here([CallerFilePath] string file = "") => file;

    [GeneratedRegex("<([0-9A-F]+)>")]
    private static partial Regex Hexadecimal();
}
