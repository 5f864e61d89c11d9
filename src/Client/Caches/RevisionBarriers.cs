using System.Diagnostics.CodeAnalysis;

namespace Keelson.Client.Caches;

/// <summary>
/// The barriers of one cache, numbered from 1. The cache has passed one when it shows every write that the server had
/// acknowledged when the barrier was raised.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A source without a timer or a link holds nothing to release.")]
internal sealed class RevisionBarriers
{
    private readonly Lock _lock = new();
    private readonly VersionWatermark _passed = new();
    private CancellationTokenSource _replaced = new();
    private long _newest;

    public RevisionBarriers() => _passed.Reach(0);

    /// <summary>The number of the newest barrier, or 0, and a token that the next one cancels.</summary>
    public (long Number, CancellationToken Replaced) Newest
    {
        get
        {
            lock (_lock)
            {
                return (_newest, _replaced.Token);
            }
        }
    }

    /// <summary>Returns the number of a new barrier.</summary>
    public long Raise()
    {
        CancellationTokenSource replaced;
        long number;
        lock (_lock)
        {
            (replaced, _replaced, number) = (_replaced, new CancellationTokenSource(), ++_newest);
        }

        replaced.Cancel();
        return number;
    }

    /// <summary>Passing a barrier passes all earlier ones.</summary>
    public void Pass(long number) => _passed.Reach(number);

    public bool HasPassed(long number) => _passed.Reached >= number;

    public Task WaitAsync(long number, CancellationToken cancellation) => _passed.WaitAsync(number, cancellation);
}
