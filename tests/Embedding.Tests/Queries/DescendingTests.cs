using System.Buffers.Text;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: a range backwards is the range forwards, reversed, whatever the history of its keys.</summary>
public sealed class DescendingTests : StoreFixture
{
    [Test]
    public async Task Ranges_OverDeletedKeysAndThousandsOfVersions_AreTheReversedOnes([Values(1, 2)] int seed)
    {
        var random = new Random(seed);
        string Draw() => $"{random.Next(4000):0000}";
        await Store.ImportAsync(Enumerable.Range(0, 4000).Select(n => new KeyValuePair<Bytes, Bytes>($"{n:0000}", "")));
        for (int round = 0; round < 12; round++)
        {
            string hot = Draw();
            await Task.WhenAll(Enumerable.Range(0, 700).Select(
                write => Store.PutAsync(write % 10 == 0 ? Draw() : hot, $"{write}").AsTask()));
            await Store.DeleteAsync(KeyRange.Prefix(Draw()[..random.Next(round % 6 == 0 ? 1 : 2, 5)]));
        }

        for (int trial = 0; trial < 150; trial++)
        {
            var query = new RangeQuery
            {
                Keys = trial % 5 == 0 ? KeyRange.From(Draw()) : KeyRange.Between(Draw(), Draw()),
                Revision = trial % 2 == 0 ? null : random.NextInt64(1, Store.Revision),
                KeysOnly = trial % 3 == 0,
            };
            KeyValue[] expected = [.. Store.Range(query).KeyValues.Reverse()];
            query = query with { IsDescending = true };
            RangeResult limited = Store.Range(query with { Limit = 7 });

            Assert.That(Store.Enumerate(query).SequenceEqual(expected), $"{query}");
            Assert.That(limited.KeyValues, Is.EqualTo(expected.Take(7)));
            Assert.That((limited.Count, limited.More), Is.EqualTo((expected.Length, expected.Length > 7)));
        }
    }

    [Test]
    public async Task Counts_OfLaterPagesInBothDirections_AreRight()
    {
        await Store.ImportAsync("bcdefg".Select(static key => new KeyValuePair<Bytes, Bytes>($"{key}", "")));
        var query = new RangeQuery { Keys = KeyRange.Between("a", "z"), Revision = Store.Revision, Limit = 2 };
        await Store.DeleteAsync(KeyRange.All);
        long CountOf(string start, string end, bool isDescending) =>
            Store.Range(query with { Keys = KeyRange.Between(start, end), IsDescending = isDescending }).Count;

        long[] counts = [CountOf("b", "z", true), CountOf("b", "f", true), CountOf("b\0", "f", false)];
        Assert.That(counts, Is.EqualTo([6, 4, 3]));
    }

    [Test]
    public async Task Token_OfTheOtherDirection_OrThatWouldOpenTheRange_IsRefused()
    {
        await Store.ImportAsync("abz".Select(static key => new KeyValuePair<Bytes, Bytes>($"{key}", "")));
        var query = new RangeQuery { Keys = KeyRange.Between(new byte[1], "c"), Limit = 1 };
        string ascending = Store.GetPage(query).ContinuationToken!;
        query = query with { IsDescending = true };
        byte[] forged = Base64Url.DecodeFromChars(Store.GetPage(query).ContinuationToken);
        forged[^1] = 0;

        foreach (string token in (string[])[ascending, Base64Url.EncodeToString(forged)])
        {
            Assert.That(() => Store.GetPage(query, token), Throws.Exception.With.Message.Contains("not one of this"));
        }
    }
}
