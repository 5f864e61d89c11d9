namespace Keelson.Bench.Load.Servers;

/// <summary>
/// The context switches of each thread of some processes (proc(5)). A voluntary one is a sleep, and so a wake-up.
/// </summary>
internal sealed class ThreadSwitches(Dictionary<string, (long Voluntary, long Forced)> threads)
{
    public static ThreadSwitches Take(IEnumerable<int> processes)
    {
        Dictionary<string, (long, long)> threads = [];
        foreach (string thread in processes.SelectMany(
            static process => Directory.GetDirectories($"/proc/{process}/task")))
        {
            try
            {
                string status = File.ReadAllText(Path.Combine(thread, "status"));
                threads[thread] = (
                    ProcessSample.ParseField(status, "voluntary_ctxt_switches:"),
                    ProcessSample.ParseField(status, "nonvoluntary_ctxt_switches:"));
            }
            catch (IOException)
            {
                // The thread has ended.
            }
        }

        return new ThreadSwitches(threads);
    }

    /// <summary>Threads that have exited meanwhile are not counted.</summary>
    public (long WakeUps, long Switches) Since(ThreadSwitches before)
    {
        long voluntary = threads.Sum(pair => pair.Value.Voluntary - before.Of(pair.Key).Voluntary);
        return (voluntary, voluntary + threads.Sum(pair => pair.Value.Forced - before.Of(pair.Key).Forced));
    }

    private (long Voluntary, long Forced) Of(string thread) => threads.GetValueOrDefault(thread);
}
