using System.Diagnostics;
using System.Text.Json;

namespace Keelson.Mutants;

/// <summary>A suite in a <see cref="SuiteHost"/>, which is started again when it has crashed or hangs.</summary>
internal sealed class HostedSuite(string path) : IDisposable
{
    /// <summary>A mutant that allocates without end must not take the machine's memory. This is 4 GiB.</summary>
    private const string HeapLimit = "100000000";

    private Process? _host;

    public string[] Start()
    {
        Dispose();
        string program = typeof(SuiteHost).Assembly.Location;
        _host = Process.Start(new ProcessStartInfo("dotnet", [program, SuiteHost.Verb, path])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["DOTNET_GCHeapHardLimit"] = HeapLimit },
        })!;
        _host.BeginErrorReadLine();
        string names = _host.StandardOutput.ReadLine() ?? throw new IOException($"{path} could not be loaded");
        return JsonSerializer.Deserialize<string[]>(names)!;
    }

    /// <summary>A test that crashes its host or takes too long has failed.</summary>
    public TestOutcome Run(TestOrder order, TimeSpan patience)
    {
        if (_host is null or { HasExited: true })
        {
            Start();
        }

        _host!.StandardInput.WriteLine(JsonSerializer.Serialize(order));
        Task<string?> answer = _host.StandardOutput.ReadLineAsync();
        if (answer.Wait(patience) && answer.Result is { } line)
        {
            return JsonSerializer.Deserialize<TestOutcome>(line)!;
        }

        Dispose();
        return new TestOutcome(Passed: false, patience.TotalSeconds, Steps: 0, Reached: []);
    }

    public void Dispose()
    {
        _host?.Kill(entireProcessTree: true);
        _host?.Dispose();
        _host = null;
    }
}
