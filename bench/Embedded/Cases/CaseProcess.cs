using System.Diagnostics;
using System.Text.Json;
using Keelson.Bench.Embedded.Reports;
using Keelson.Bench.Embedded.Stores;

namespace Keelson.Bench.Embedded.Cases;

/// <summary>
/// Runs a case with one store in its own process, so that JIT time counts as it does in a short-lived program.
/// </summary>
internal static class CaseProcess
{
    /// <summary>The first argument of such a process; the case, the store and the folder follow.</summary>
    public const string Command = "measure";

    public static Dictionary<Figure, double> Run(string name, StoreKind kind, string folder) =>
        Run<Figure>(Command, name, kind.Name, folder);

    /// <summary>Runs this program with other arguments, and reads the values that it prints.</summary>
    public static Dictionary<TName, double> Run<TName>(params string[] words)
        where TName : notnull
    {
        string[] arguments = [typeof(CaseProcess).Assembly.Location, .. words];
        using Process process = Process.Start(new ProcessStartInfo(Environment.ProcessPath!, arguments)
        {
            RedirectStandardOutput = true,
        })!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0
            ? JsonSerializer.Deserialize<Dictionary<TName, double>>(output)!
            : throw new IOException($"{string.Join(' ', words)} ended with {process.ExitCode}");
    }

    /// <summary>In the new process: measures, and writes the values to the standard output.</summary>
    public static async Task<int> MeasureAsync(string name, string store, string folder)
    {
        Dictionary<Figure, double> values = [];
        await CaseTable.All[name].Case.MeasureAsync(StoreKind.Find(store), folder, values);
        await Console.Out.WriteAsync(JsonSerializer.Serialize(values));
        return 0;
    }
}
