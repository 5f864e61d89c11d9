using Keelson.Base;
using Keelson.Store;

namespace Keelson.Caching;

/// <summary>
/// Makes this instance's removals. One that has failed is owed, and repeated until the store takes it: the caller has
/// changed the data behind the entry by then, and can seldom do more than report the exception.
/// </summary>
internal sealed class CacheRemovals(CacheContext context, SharedEntries entries, LocalCopies copies)
{
    /// <summary>More than so many become one removal of everything.</summary>
    public const int OwedMax = 1_000;

    /// <summary>So many removals of one call are sent together, and can share a write to the store's log.</summary>
    private const int AtOnceMax = 64;

    private readonly Lock _gate = new();

    /// <summary>Each debt has a number, so that a repetition does not settle one that came while it was made.</summary>
    private readonly Dictionary<CacheSubject, long> _owed = [];

    private long _debts;
    private bool _isRepeating;

    public async ValueTask RemoveAsync(CacheSubject[] subjects, CancellationToken cancellation)
    {
        int done = 0;
        try
        {
            foreach (CacheSubject[] some in subjects.Chunk(AtOnceMax))
            {
                await Task.WhenAll(some.Select(subject => RemoveOneAsync(subject, cancellation)));
                done += some.Length;
            }
        }
        catch
        {
            Array.ForEach(subjects[done..], Owe);
            throw;
        }
    }

    /// <summary>Removes a subject here at once, and everywhere as soon as the store allows.</summary>
    public void Owe(CacheSubject subject)
    {
        lock (_gate)
        {
            if (_owed.Count == OwedMax)
            {
                _owed.Clear();
                subject = CacheSubject.Everything;
            }

            _owed[subject] = ++_debts;
            if (!_isRepeating)
            {
                _isRepeating = true;
                context.Start(RepeatAsync);
            }
        }

        copies.Remove(subject);
    }

    /// <summary>Whether the store may still have an entry for this place that should be gone.</summary>
    public bool IsOwed(LocalCopy copy)
    {
        lock (_gate)
        {
            return _owed.Count > 0 && copy.Subjects.Any(_owed.ContainsKey);
        }
    }

    private async Task RemoveOneAsync(CacheSubject subject, CancellationToken cancellation)
    {
        if (await entries.RemoveAsync(subject, cancellation) is { } revision)
        {
            copies.Remove(subject, revision);
        }
        else
        {
            // The watch may not have brought the pause yet.
            copies.Remove(CacheSubject.Everything);
        }
    }

    private async Task RepeatAsync()
    {
        bool hasWarned = false;
        while (FindDebt() is (var subject, var number))
        {
            try
            {
                await RemoveOneAsync(subject, context.Stopping);
                Settle(subject, number);
            }
            catch (StoreException exception) when (exception.Error == StoreError.RequestTooLarge)
            {
                // No entry in the store can have such a tag, and the other debts must not wait behind it.
                Settle(subject, number);
            }
            catch (Exception exception) when (!context.Stopping.IsCancellationRequested)
            {
                if (!hasWarned)
                {
                    hasWarned = true;
                    context.Logger.RemovalOwed(exception);
                }

                await Task.Delay(RetryDelays.AfterFailure, context.Time, context.Stopping);
            }
        }
    }

    private KeyValuePair<CacheSubject, long>? FindDebt()
    {
        lock (_gate)
        {
            _isRepeating = _owed.Count > 0;
            return _isRepeating ? _owed.First() : null;
        }
    }

    private void Settle(CacheSubject subject, long number)
    {
        lock (_gate)
        {
            if (_owed.GetValueOrDefault(subject) == number)
            {
                _owed.Remove(subject);
            }
        }
    }
}
