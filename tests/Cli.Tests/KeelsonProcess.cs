using System.Diagnostics;
using System.Text;

namespace Keelson.Cli.Tests;

/// <summary>The real program in its own process; killed when disposed.</summary>
internal sealed class KeelsonProcess : IDisposable
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly Lock _lock = new();
    private readonly StringBuilder _text = new();
    private readonly List<(string Part, TaskCompletionSource<string> Seen)> _awaited = [];

    private KeelsonProcess(string program, IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        _process = new Process { StartInfo = start };
        _process.OutputDataReceived += (_, line) => Take(line.Data);
        _process.ErrorDataReceived += (_, line) => Take(line.Data);
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>All output so far.</summary>
    public string Text
    {
        get
        {
            lock (_lock)
            {
                return _text.ToString();
            }
        }
    }

    /// <summary>
    /// The words that start the program: the native one if KEELSON_PROGRAM names it, else the tests' own build.
    /// </summary>
    public static string[] Program { get; } = FindProgram();

    /// <summary>For a node that runs in the machine's own network, which tests leave alone.</summary>
    public static string[] WithoutNetwork { get; } =
        ["--pod-network", "none", "--service-proxy=false", "--network-policy=false", "--dns=false"];

    public int Id => _process.Id;

    public static KeelsonProcess Start(params string[] arguments) =>
        new(Program[0], [.. Program[1..], .. arguments]);

    /// <summary>Starts a wrapper that replaces itself by the program, so that the process id stays the same.</summary>
    public static KeelsonProcess StartWrapped(string program, IEnumerable<string> arguments) =>
        new(program, arguments);

    /// <summary>
    /// A program of samples/, from where it was built: beside the tests lie only the packages that the tests' own
    /// frameworks lack.
    /// </summary>
    public static KeelsonProcess StartSample(string name, params string[] arguments)
    {
        var folder = new DirectoryInfo(TestContext.CurrentContext.TestDirectory);
        string project = $"Keelson.Samples.{name}";
        string program = Path.Combine(folder.Parent!.Parent!.FullName, project, folder.Name, $"{project}.dll");
        return new KeelsonProcess("dotnet", [program, .. arguments]);
    }

    /// <summary>Waits for a line with the text; on timeout the error has the whole output.</summary>
    public async Task<string> WaitForLineAsync(string part)
    {
        var seen = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            string? line = _text.ToString().Split('\n').FirstOrDefault(
                item => item.Contains(part, StringComparison.Ordinal));
            if (line is not null)
            {
                return line;
            }

            _awaited.Add((part, seen));
        }

        await Task.WhenAny(seen.Task, _process.WaitForExitAsync(), Task.Delay(TestTimeout));
        Assert.That(seen.Task.IsCompleted, Is.True, $"no line with '{part}' in:\n{Text}");
        return await seen.Task;
    }

    public Task TerminateAsync() => SignalAsync("TERM");

    /// <param name="signal">A signal name, as for kill(1).</param>
    public async Task SignalAsync(string signal)
    {
        // Every shell has kill built in, but a minimal system has no program of that name.
        using Process kill = Process.Start("sh", ["-c", $"kill -{signal} {_process.Id}"]);
        await kill.WaitForExitAsync();
    }

    public async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync().WaitAsync(TestTimeout);
        return _process.ExitCode;
    }

    /// <summary>Sends SIGKILL.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await WaitForExitAsync();
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            _process.WaitForExit();
        }

        _process.Dispose();
    }

    private static string[] FindProgram()
    {
        string? named = Environment.GetEnvironmentVariable("KEELSON_PROGRAM");
        string program = string.IsNullOrEmpty(named)
            ? Path.Combine(TestContext.CurrentContext.TestDirectory, "keelson.dll")
            : named;
        return program.EndsWith(".dll", StringComparison.Ordinal) ? ["dotnet", program] : [program];
    }

    private void Take(string? line)
    {
        if (line is null)
        {
            return;
        }

        lock (_lock)
        {
            _text.Append(line).Append('\n');
            foreach ((string part, TaskCompletionSource<string> seen) in _awaited)
            {
                if (line.Contains(part, StringComparison.Ordinal))
                {
                    seen.TrySetResult(line);
                }
            }
        }
    }
}
