using System.Runtime.CompilerServices;
using Keelson.Store;

namespace Keelson.Embedding.Tests;

/// <summary>Waits that fail a test instead of hanging it.</summary>
internal static class Patience
{
    public static readonly TimeSpan Limit = TestWait.Limit;

    public static Task UntilAsync(
        Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        TestWait.UntilAsync(condition, what);

    public static async Task<T> NextAsync<T>(this IAsyncEnumerator<T> items)
    {
        Assert.That(await items.MoveNextAsync().AsTask().WaitAsync(Limit), Is.True);
        return items.Current;
    }

    /// <summary>Begins a watch at once, and returns its changes up to the put of the value "last".</summary>
    public static Task<List<WatchChange>> CollectAsync(this IAsyncEnumerable<WatchBatch> watch) =>
        watch.SelectMany(static batch => batch.Changes).TakeWhile(static change => change.KeyValue.Value != "last")
            .ToListAsync().AsTask().WaitAsync(2 * Limit);

    public static async Task<StoreError> ErrorOfAsync(Func<Task> call) =>
        (await Assert.CatchAsync<StoreException>(() => call().WaitAsync(Limit)))!.Error;
}
