using Keelson.Etcd;

namespace Keelson.Compatibility.Storage;

/// <summary>Goal: a page needs bounded memory even over etcd, which can limit only the number of keys.</summary>
public sealed class PageSizeTests
{
    [Test]
    public async Task Page_OfLargeValuesInEtcd_IsShortened()
    {
        using var store = new StoreUnderTest(StoreUnderTest.Etcd);
        for (byte key = 0; key < 24; key++)
        {
            await store.Client!.PutAsync(new PutCommand(new byte[] { 1, key }, new byte[1 << 20]), default);
        }

        var all = new RangeCommand(KeyBounds.Prefix(new byte[] { 1 })) { Limit = 1000 };
        using RangeReply page = (await store.Client!.RangeAsync(all with { BytesMax = 1 << 20 }, default)).Value!;
        using RangeReply whole = (await store.Client.RangeAsync(all, default)).Value!;

        Assert.That(page.Values, Has.Count.InRange(1, 16));
        Assert.That((page.More, page.Count), Is.EqualTo((true, 24)));
        Assert.That(whole.Values, Has.Count.EqualTo(24));
    }
}
