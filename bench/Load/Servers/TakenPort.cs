namespace Keelson.Bench.Load.Servers;

/// <summary>Another program may take a free port before the server listens on it. Such a start is repeated.</summary>
internal static class TakenPort
{
    private const int StartsMax = 3;

    /// <param name="failure">The failure of a start; its message has the server's last lines.</param>
    /// <param name="starts">The number of attempts so far.</param>
    public static bool ShouldRetry(Exception failure, int starts) =>
        starts < StartsMax && failure.Message.Contains("address already in use", StringComparison.OrdinalIgnoreCase);

    /// <param name="create">Chooses new ports each time.</param>
    /// <param name="start">If it fails, the servers are disposed.</param>
    public static T Start<T>(Func<T> create, Action<T> start)
        where T : IDisposable
    {
        for (int starts = 1; ; starts++)
        {
            T servers = create();
            try
            {
                start(servers);
                return servers;
            }
            catch (Exception failure)
            {
                servers.Dispose();
                if (!ShouldRetry(failure, starts))
                {
                    throw;
                }
            }
        }
    }
}
