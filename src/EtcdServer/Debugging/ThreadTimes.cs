namespace Keelson.EtcdServer.Debugging;

/// <summary>
/// CPU time per thread, as Linux counts it. A native program cannot profile its own functions, but its threads have
/// names that say what they do.
/// </summary>
internal static class ThreadTimes
{
    private const string Threads = "/proc/self/task";

    public static async Task<Profile> MeasureAsync(TimeSpan duration, CancellationToken cancellation)
    {
        Dictionary<string, (string Name, long Nanoseconds)> before = Read();
        await Task.Delay(duration, cancellation);
        var profile = new Profile("cpu", "nanoseconds") { Duration = duration };
        foreach ((string thread, (string name, long nanoseconds)) in Read())
        {
            profile.Add(name, nanoseconds - before.GetValueOrDefault(thread).Nanoseconds);
        }

        return profile;
    }

    public static Profile Count()
    {
        var profile = new Profile("threadcreate", "count");
        foreach ((string name, _) in Read().Values)
        {
            profile.Add(name, 1);
        }

        return profile;
    }

    private static Dictionary<string, (string Name, long Nanoseconds)> Read()
    {
        Dictionary<string, (string, long)> threads = [];
        bool areKnown = OperatingSystem.IsLinux() && Directory.Exists(Threads);
        foreach (string thread in areKnown ? Directory.EnumerateDirectories(Threads) : [])
        {
            try
            {
                string name = File.ReadAllText(Path.Combine(thread, "comm")).TrimEnd();
                string time = File.ReadAllText(Path.Combine(thread, "schedstat")).Split(' ')[0];
                threads[thread] = (name, long.Parse(time, CultureInfo.InvariantCulture));
            }
            catch (IOException)
            {
                // The thread has ended meanwhile.
            }
        }

        return threads;
    }
}
