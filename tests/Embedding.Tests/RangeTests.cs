using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>Long ranges: streamed, and in pages for clients.</summary>
public sealed class RangeTests : StoreFixture
{
    [Test]
    public async Task Enumerate_WhileKeysChange_ShowsOneRevision([Values(0, 1, 100, 700)] int limit)
    {
        await FillAsync(500);
        List<string> seen = [];
        var query = new RangeQuery { Keys = KeyRange.Prefix("n/"), Limit = limit };
        await foreach (KeyValue found in Store.EnumerateAsync(query))
        {
            if (seen.Count == 0)
            {
                await Store.DeleteAsync(KeyRange.Prefix("n/04"));
                await Store.PutAsync("n/0300a", "late");
            }

            seen.Add(found.Key.ToString());
        }

        int expected = limit == 0 ? 500 : Math.Min(limit, 500);
        Assert.That(seen, Is.EqualTo(Enumerable.Range(0, expected).Select(Key)));
    }

    [Test]
    public async Task Enumerate_WithoutAwaiting_ShowsOneRevision()
    {
        await FillAsync(500);
        List<string> seen = [];
        foreach (KeyValue found in Store.Enumerate(KeyRange.Prefix("n/")))
        {
            seen.Add(found.Key.ToString());
            Store.Delete("n/0499");
        }

        Assert.That(seen, Is.EqualTo(Enumerable.Range(0, 500).Select(Key)));
    }

    [Test]
    public async Task Enumerate_OfACompactedRevision_SaysSo()
    {
        await FillAsync(500);
        Assert.That(
            async () =>
            {
                await foreach (KeyValue found in Store.EnumerateAsync(KeyRange.All))
                {
                    if (found.Key == Key(0))
                    {
                        await Store.PutAsync("n/0000", "new");
                        await Store.CompactAsync(Store.Revision);
                    }
                }
            },
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.Compacted));
    }

    [Test]
    public async Task Enumerate_Cancelled_Ends()
    {
        await FillAsync(500);
        using var enough = new CancellationTokenSource();
        int seen = 0;
        Assert.That(
            async () =>
            {
                await foreach (KeyValue _ in Store.EnumerateAsync(KeyRange.All, enough.Token))
                {
                    seen++;
                    enough.Cancel();
                }
            },
            Throws.InstanceOf<OperationCanceledException>());
        Assert.That(seen, Is.InRange(1, 499));
    }

    [Test]
    public async Task GetPage_FollowedToTheEnd_ShowsTheFirstPagesRevision([Values(1, 3, 10, 11)] int size)
    {
        await FillAsync(10);
        await Store.PutAsync("o", "outside");
        var query = new RangeQuery { Keys = KeyRange.Prefix("n/"), Limit = size };
        RangePage page = Store.GetPage(query);
        long revision = page.Revision;
        List<string> seen = [.. page.KeyValues.Select(static found => found.Key.ToString())];
        await Store.DeleteAsync(KeyRange.All);
        while (page.ContinuationToken is { } token)
        {
            page = Store.GetPage(query, token);
            Assert.That(page.KeyValues, Has.Count.EqualTo(Math.Min(size, 10 - seen.Count)));
            Assert.That(page.Revision.Value, Is.EqualTo(revision));
            seen.AddRange(page.KeyValues.Select(static found => found.Key.ToString()));
        }

        Assert.That(seen, Is.EqualTo(Enumerable.Range(0, 10).Select(Key)));
    }

    [Test]
    public async Task GetPage_WithAnotherQuerysToken_IsRefused()
    {
        await FillAsync(3);
        string token = Store.GetPage(new RangeQuery { Keys = KeyRange.All, Limit = 1 }).ContinuationToken!;
        Assert.That(token, Does.Match("^[A-Za-z0-9_-]+$"), "it has to fit into an address");
        Refuse(KeyRange.Prefix("secrets/"), token);
        Refuse(KeyRange.Between("a", "b"), token);
        Refuse(KeyRange.From("x"), token);
        Refuse(KeyRange.All, token[..6]);
        Refuse(KeyRange.All, "?");
    }

    [Test]
    public async Task Watch_CalledWithEitherName_IsCancelled()
    {
        using var now = new CancellationTokenSource();
        IAsyncEnumerable<WatchBatch>[] watches =
            [Store.WatchAsync("a", cancellation: now.Token), Store.WatchAsync("a", cancellationToken: now.Token)];
        await now.CancelAsync();
        foreach (IAsyncEnumerable<WatchBatch> watch in watches)
        {
            Assert.That(
                async () => await WithTimeoutAsync(watch.GetAsyncEnumerator().MoveNextAsync().AsTask()),
                Throws.InstanceOf<OperationCanceledException>());
        }
    }

    private static string Key(int number) => $"n/{number:D4}";

    private async Task FillAsync(int count) =>
        await Task.WhenAll(Enumerable.Range(0, count).Select(each => Store.PutAsync(Key(each), "v").AsTask()));

    private void Refuse(KeyRange keys, string token) =>
        Assert.That(
            () => Store.GetPage(new RangeQuery { Keys = keys, Limit = 1 }, token),
            Throws.TypeOf<StoreException>().With.Property("Error").EqualTo(StoreError.Malformed)
                .And.Message.EndsWith("the continuation token is not one of this query"));
}
