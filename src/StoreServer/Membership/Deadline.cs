namespace Keelson.StoreServer.Membership;

/// <summary>A token that is cancelled with another one, or after a time by the member's clock.</summary>
internal sealed class Deadline : IDisposable
{
    private readonly CancellationTokenSource _source;
    private readonly CancellationTokenRegistration _link;

    public Deadline(TimeSpan timeout, TimeProvider time, CancellationToken outer)
    {
        _source = new CancellationTokenSource(timeout, time);
        _link = outer.Register(_source.Cancel);
    }

    public CancellationToken Token => _source.Token;

    /// <summary>Ends the work that still uses the token.</summary>
    public void Cancel() => _source.Cancel();

    /// <summary>Like <see cref="Cancel"/>, for a thread on which that work must not continue.</summary>
    public void CancelSoon() => _source.CancelAfter(TimeSpan.Zero);

    public void Dispose()
    {
        _link.Dispose();
        _source.Dispose();
    }
}
