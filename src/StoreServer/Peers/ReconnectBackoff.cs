namespace Keelson.StoreServer.Peers;

/// <summary>Exponential backoff with jitter between connection attempts.</summary>
internal sealed class ReconnectBackoff(PeerOptions options)
{
    private readonly Lock _lock = new();

    /// <summary>
    /// Doubles the previous delay within the limits and returns between half and all of it. After a rejection the
    /// longest delay applies.
    /// </summary>
    public TimeSpan Next(TimeSpan before, bool isRefused)
    {
        TimeSpan next = before * 2;
        if (next < options.RetryMin)
        {
            next = options.RetryMin;
        }

        if (next > options.RetryMax || isRefused)
        {
            next = options.RetryMax;
        }

        ulong drawn;
        lock (_lock)
        {
            drawn = options.Random.Next();
        }

        return (next / 2) + (next / 2 * ((drawn >> 11) / (double)(1UL << 53)));
    }
}
