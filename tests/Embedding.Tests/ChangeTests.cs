using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>Values that depend on what is there.</summary>
public sealed class ChangeTests : StoreFixture
{
    [Test]
    public async Task Change_ByMany_LosesNone()
    {
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Store.ChangeAsync("count", Next).AsTask()));
        KeyValue count = Store.Get("count")!;
        Assert.That((count.Value.ToString(), count.Version), Is.EqualTo(("20", 20)));
    }

    /// <summary>Each attempt is a write, and a hundred callers made five thousand.</summary>
    [Test]
    public async Task Change_ByMany_IsTriedInTurns()
    {
        const int Callers = 100;
        int attempts = 0;
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Store.ChangeAsync("count", Count).AsTask()));
        Assert.That(Store.Get("count")?.Version, Is.EqualTo(Callers));
        // Who comes while the line is empty tries outside it, and may be in the way of one who has the turn.
        Assert.That(attempts, Is.LessThanOrEqualTo(4 * Callers));

        Bytes? Count(KeyValue? found)
        {
            Interlocked.Increment(ref attempts);
            return Next(found);
        }
    }

    [Test]
    public async Task Change_ThatFailsOrIsCancelledInItsTurn_LetsTheNextOneIn()
    {
        using var caller = new CancellationTokenSource();
        Task[] changes =
        [
            .. Enumerable.Range(0, 100).Select(each => Store.ChangeAsync(
                "count",
                found => each % 3 == 0 && found is not null ? throw new FormatException() : Next(found),
                each % 3 == 1 ? caller.Token : CancellationToken.None).AsTask()),
        ];
        await caller.CancelAsync();
        await WithTimeoutAsync(Task.WhenAll(changes).ContinueWith(static _ => { }, TaskScheduler.Default));
        int failed = changes.Count(static change => change.IsFaulted);
        Assert.That(failed, Is.InRange(33, 34));
        Assert.That(changes.Where(static (_, each) => each % 3 == 2), Has.All.Property("IsCompletedSuccessfully").True);
    }

    [Test]
    public async Task Change_OfAKeyWithALease_KeepsItThere()
    {
        LeaseGrant lease = await Store.GrantLeaseAsync(TimeSpan.FromMinutes(1));
        await Store.PutAsync("count", "1", new PutOptions { Lease = lease.Id });
        KeyValue? changed = await Store.ChangeAsync("count", Next);
        Assert.That(changed, Is.EqualTo(Store.Get("count")));
        await Store.RevokeLeaseAsync(lease.Id);
        Assert.That(Store.Get("count"), Is.Null);
    }

    [Test]
    public async Task Change_ToNull_DeletesUnlessItWasChangedInBetween()
    {
        await Store.PutAsync("ship", "old");
        List<string?> seen = [];
        KeyValue? left = await Store.ChangeAsync("ship", found =>
        {
            seen.Add(found?.Value.ToString());
            if (seen.Count == 1)
            {
                Store.PutAsync("ship", "new").AsTask().Wait();
            }

            return null;
        });
        Assert.That((left, Store.Get("ship")), Is.EqualTo(((KeyValue?)null, (KeyValue?)null)));
        Assert.That(seen, Is.EqualTo(new[] { "old", "new" }));
    }

    [Test]
    public async Task Change_OfNothingToNothing_WritesNothing()
    {
        Assert.That(await Store.ChangeAsync("ship", static _ => null), Is.Null);
        Assert.That(Store.Revision.Value, Is.EqualTo(1));
    }

    [Test]
    public async Task GetOrCreate_ByMany_IsOneValue()
    {
        int made = 0;
        KeyValue[] found = await Task.WhenAll(
            Enumerable.Range(0, 20).Select(_ => Store.GetOrCreateAsync("id", MakeAsync).AsTask()));
        Assert.That(found.Distinct(), Is.EqualTo(new[] { Store.Get("id") }));
        int before = made;
        await Store.GetOrCreateAsync("id", static _ => throw new InvalidOperationException("it is there already"));
        Assert.That(made, Is.EqualTo(before));

        async ValueTask<Bytes> MakeAsync(CancellationToken cancellationToken)
        {
            await Task.Delay(10, cancellationToken);
            return $"{Interlocked.Increment(ref made)}";
        }
    }

    private static Bytes? Next(KeyValue? found) =>
        $"{int.Parse(found?.Value.ToString() ?? "0", CultureInfo.InvariantCulture) + 1}";
}
