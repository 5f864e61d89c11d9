namespace Keelson.Rpc.Server;

/// <summary>
/// Counts the running calls that end by themselves. The count is divided into stripes with a cache line each, because a
/// single counter would move between the cores with every call.
/// </summary>
public sealed class RunningCalls
{
    private const int Stripes = 16;
    private const int StripeLongs = 16;

    private readonly long[] _entered = new long[Stripes * StripeLongs];
    private readonly long[] _left = new long[Stripes * StripeLongs];

    /// <summary>
    /// Whether no call was running at some moment while this property was read. Finished calls are summed first: if the
    /// sum of started calls then equals it, none was running in between.
    /// </summary>
    public bool IsIdle
    {
        get
        {
            long left = Sum(_left);
            return Sum(_entered) == left;
        }
    }

    public void Enter() => Interlocked.Increment(ref _entered[Stripe]);

    public void Leave() => Interlocked.Increment(ref _left[Stripe]);

    private static int Stripe => Environment.CurrentManagedThreadId % Stripes * StripeLongs;

    private static long Sum(long[] counts)
    {
        long sum = 0;
        for (int stripe = 0; stripe < counts.Length; stripe += StripeLongs)
        {
            sum += Interlocked.Read(ref counts[stripe]);
        }

        return sum;
    }
}
