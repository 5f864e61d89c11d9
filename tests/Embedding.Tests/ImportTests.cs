using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>Goal: whoever moves in with many keys has all of them, and sees how far it is.</summary>
public sealed class ImportTests : StoreFixture
{
    [Test]
    public async Task Import_OfManyKeys_WritesAllAndSaysSo()
    {
        var reported = new Reports();
        long written = await WithTimeoutAsync(Store.ImportAsync(Numbers(0, 12_345), reported));
        Assert.That(written, Is.EqualTo(12_345));
        Assert.That(Store.Range(KeyRange.All).Count, Is.EqualTo(12_345));
        Assert.That(Store.Get("12344")?.Value.ToString(), Is.EqualTo("value 12344"));
        Assert.That(reported.Values, Is.Ordered.Ascending);
        Assert.That(reported.Values[^1], Is.EqualTo(12_345));
        Assert.That(reported.Values, Has.Count.GreaterThan(100));
    }

    [Test]
    public async Task Import_OfAKeyAgain_KeepsTheLaterValue()
    {
        IEnumerable<KeyValuePair<Bytes, Bytes>> entries =
            Enumerable.Range(0, 1000).Select(static each => new KeyValuePair<Bytes, Bytes>($"{each % 7}", $"{each}"));
        Assert.That(await WithTimeoutAsync(Store.ImportAsync(entries)), Is.EqualTo(1000));
        Assert.That(
            Store.Range(KeyRange.All).KeyValues.Select(static each => each.Value.ToString()),
            Is.EqualTo(new[] { "994", "995", "996", "997", "998", "999", "993" }));
    }

    [Test]
    public async Task Import_OfOrderedKeysAgain_KeepsTheLaterValues()
    {
        IEnumerable<KeyValuePair<Bytes, Bytes>> entries =
            Enumerable.Range(0, 9000)
                .Select(static each => new KeyValuePair<Bytes, Bytes>($"{each % 3000:D4}", $"{each}"));
        Assert.That(await WithTimeoutAsync(Store.ImportAsync(entries)), Is.EqualTo(9000));
        Assert.That(
            Store.Range(KeyRange.All).KeyValues.Select(static each => each.Value.ToString()),
            Is.EqualTo(Enumerable.Range(6000, 3000).Select(static each => $"{each}")));
    }

    [Test]
    public async Task Import_OfLargeValues_CutsTransactionsBySize()
    {
        byte[] large = new byte[3 << 20];
        var entries = Enumerable.Range(0, 30).Select(each => new KeyValuePair<Bytes, Bytes>($"{each}", large));
        Assert.That(await WithTimeoutAsync(Store.ImportAsync(entries)), Is.EqualTo(30));
        Assert.That(Store.Get("29")?.Value.Length, Is.EqualTo(large.Length));
    }

    [TestCase(9, 1 << 20)]
    [TestCase(1, 1 << 20)]
    [TestCase(128, 700)]
    public async Task Import_IntoAStoreThatTakesLittleAtOnce_WritesAll(int operations, int bytes)
    {
        await using var small = KeyValueStore.OpenInMemory(
            new StoreOptions { TransactionOperationsMax = operations, RequestBytesMax = bytes });
        var reported = new Reports();
        Assert.That(await WithTimeoutAsync(small.ImportAsync(Numbers(0, 5000), reported)), Is.EqualTo(5000));
        Assert.That(small.Range(KeyRange.All).Count, Is.EqualTo(5000));
        Assert.That(reported.Values, Is.Ordered.Ascending);
        Assert.That(reported.Values[^1], Is.EqualTo(5000));
    }

    [Test]
    public void Import_ThatMeetsAFault_SaysWhichAndKeepsTheRest()
    {
        IEnumerable<KeyValuePair<Bytes, Bytes>> entries = [.. Numbers(0, 500), new("", "no key"), .. Numbers(500, 500)];
        Assert.That(
            () => WithTimeoutAsync(Store.ImportAsync(entries)),
            Throws.TypeOf<StoreException>().With.Property(nameof(StoreException.Error)).EqualTo(StoreError.EmptyKey));
        Assert.That(Store.Range(KeyRange.All).Count, Is.GreaterThanOrEqualTo(500).And.LessThan(1000));
    }

    [Test]
    public void Import_Cancelled_Ends()
    {
        using var cancellation = new CancellationTokenSource();
        IEnumerable<KeyValuePair<Bytes, Bytes>> endless =
            Numbers(0, int.MaxValue).Select((each, index) =>
            {
                if (index == 5_000)
                {
                    cancellation.Cancel();
                }

                return each;
            });
        Assert.That(
            () => WithTimeoutAsync(Store.ImportAsync(endless, cancellationToken: cancellation.Token)),
            Throws.InstanceOf<OperationCanceledException>());
    }

    private static IEnumerable<KeyValuePair<Bytes, Bytes>> Numbers(int first, int count) =>
        Enumerable.Range(first, count)
            .Select(static each => new KeyValuePair<Bytes, Bytes>($"{each}", $"value {each}"));

    /// <summary>Unlike Progress, on the thread that reports.</summary>
    private sealed class Reports : IProgress<long>
    {
        public List<long> Values { get; } = [];

        public void Report(long value) => Values.Add(value);
    }
}
