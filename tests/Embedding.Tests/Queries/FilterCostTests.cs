using Keelson.Embedding.Tests.ScaleOut;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Queries;

/// <summary>Goal: a query with a filter reads little more than the items that it has to look at.</summary>
public sealed class FilterCostTests : StoreFixture
{
    [Test]
    public async Task FirstItems_ThatPassAFilter_AreFoundWithoutReadingThousands()
    {
        await Store.GetCollection<int>("n/").LoadAsync(Enumerable.Range(0, 3000), static number => $"{number:d4}");
        var counting = new UnreliableStore(Store);

        int[] found = await counting.GetCollection<int>("n/").ByKey.Where(static number => number % 2 == 0).Take(20)
            .EnumerateAsync().Select(static item => item.Value).ToArrayAsync();

        Assert.That(found, Is.EqualTo(Enumerable.Range(0, 20).Select(static half => half * 2)));
        Assert.That(counting.KeysGiven, Is.InRange(39, 100));
    }
}
