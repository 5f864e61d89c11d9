using Keelson.Base.Identity;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// Lets the versions of a program take turns while each has an index of its own. A write that relies on its index
/// fails if another version has written since its check, so a busy version would keep the others out for ever. The one
/// that fails asks the others to pause. No result depends on whether they do.
/// </summary>
internal sealed class WriterTurns(IndexSet set)
{
    /// <summary>A write asks after it has failed this often.</summary>
    public const int Failures = 2;

    private const int PauseMillisecondsMin = 10;
    private const int PauseMillisecondsMax = 1000;

    private volatile Task _othersTurn = Task.CompletedTask;
    private volatile Task _ownTurn = Task.CompletedTask;

    /// <summary>The revision of the last request that this program has seen; -1 before its first read.</summary>
    private long _heard = -1;

    /// <summary>The last write of another version that this program has seen.</summary>
    private Revision _rivalWrite;

    private bool _isAsking;

    /// <summary>Ends when this program may write again.</summary>
    public Task OthersTurn => _othersTurn;

    public static TimeProvider ClockOf(IKeelsonStore store) => (store as IServerStore)?.Time ?? TimeProvider.System;

    /// <summary>Begins a pause if the newest state has a new request of another version.</summary>
    public void Hear(CatalogState state)
    {
        long revision = state.Pause?.ModRevision.Value ?? 0;
        long before = Interlocked.Exchange(ref _heard, revision);
        if (before >= 0 && revision > before && state.Catalog is { } catalog
            && state.Pause!.Value.ToString().Split(' ', 2) is [var length, var asker]
            && asker != string.Join(' ', ListOwn(catalog))
            && int.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out int milliseconds))
        {
            _othersTurn = PauseAsync(Math.Min(milliseconds, PauseMillisecondsMax));
        }
    }

    /// <summary>Does nothing unless another version has been writing, and it is nobody's turn.</summary>
    /// <param name="attempt">How long the attempt that has failed took.</param>
    public async ValueTask AskAsync(TimeSpan attempt, CancellationToken cancellation)
    {
        if (set.Catalog is not { } catalog || !set.HasRivals(catalog)
            || !(_ownTurn.IsCompleted && _othersTurn.IsCompleted) || Interlocked.Exchange(ref _isAsking, true))
        {
            return;
        }

        try
        {
            Bytes[] own = Array.ConvertAll(ListOwn(catalog), set.Layout.BypassOf);
            var query = new RangeQuery { Keys = KeyRange.Prefix(set.Layout.Bypasses) };
            RangeResult bypasses = await LatestReads.RangeAsync(set.Store, query, new StoreCaller(cancellation));
            Revision before = _rivalWrite;
            _rivalWrite = bypasses.KeyValues.Where(each => own.Contains(each.Key))
                .Select(static each => each.ModRevision).DefaultIfEmpty().Max();
            int length = (int)Math.Clamp(3 * attempt.TotalMilliseconds, PauseMillisecondsMin, PauseMillisecondsMax);
            if (_rivalWrite != before && await TryAskAsync(catalog, length, cancellation))
            {
                _ownTurn = PauseAsync(length);
            }
        }
        finally
        {
            Volatile.Write(ref _isAsking, false);
        }
    }

    /// <summary>Putting the catalog again fails the others' writes, which makes them read the request.</summary>
    private async ValueTask<bool> TryAskAsync(IndexCatalog catalog, int milliseconds, CancellationToken cancellation)
    {
        IndexLayout layout = set.Layout;
        var request = new Transaction
        {
            When = [Condition.Unchanged(layout.Catalog, catalog.Modified)],
            Then =
            [
                Operation.Put(layout.Catalog, catalog.Encode()),
                Operation.Put(layout.Pause, string.Join(' ', ListOwn(catalog).Prepend(milliseconds))),
            ],
        };
        return (await set.Store.TransactAsync(request, cancellation)).Succeeded;
    }

    private Task PauseAsync(int milliseconds) =>
        Task.Delay(TimeSpan.FromMilliseconds(milliseconds), ClockOf(set.Store));

    private int[] ListOwn(IndexCatalog catalog) =>
        [.. set.ListOpen(catalog).Indexes.Select(static open => open.Number).Order()];
}
