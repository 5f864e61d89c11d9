using System.Diagnostics;

namespace Keelson.Bench.Scale.Servers;

/// <summary>Samples call stacks with <c>perf</c>.</summary>
internal static class PerfRecording
{
    public static async Task RecordAsync(IEnumerable<int> processes, string file, Func<Task> work)
    {
        // perf records until its command ends, and cat ends with its input: also if this program is killed.
        ProcessStartInfo start = new(
            "perf", ["record", "-g", "-F", "199", "-o", file, "-p", string.Join(',', processes), "--", "cat"])
        {
            RedirectStandardInput = true,
        };
        using Process perf = Process.Start(start) ?? throw new IOException("perf did not start");
        try
        {
            await work();
        }
        finally
        {
            perf.StandardInput.Close();
            await perf.WaitForExitAsync();
        }

        if (perf.ExitCode != 0)
        {
            throw new IOException($"perf exited with {perf.ExitCode}; it may need root");
        }
    }
}
