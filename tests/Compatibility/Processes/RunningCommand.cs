using System.Diagnostics;
using System.Text;

namespace Keelson.Compatibility.Processes;

/// <summary>
/// A running program whose output is collected. It ends by itself, by <see cref="Kill"/>, or at its deadline, so that a
/// hanging program only fails one test.
/// </summary>
internal sealed class RunningCommand : IDisposable
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();
    private readonly Lock _lock = new();
    private int _outputLines;
    private int _openStreams = 2;

    private RunningCommand(Process process)
    {
        _process = process;
        _process.OutputDataReceived += (_, line) => Collect(line.Data, _output, 1);
        _process.ErrorDataReceived += (_, line) => Collect(line.Data, _errors, 0);
    }

    public bool HasEnded => _process.HasExited;

    public string Output => Read(_output);

    public string Errors => Read(_errors);

    /// <param name="command">The program and its arguments.</param>
    /// <param name="environment">Further variables.</param>
    public static RunningCommand Start(
        string[] command, IReadOnlyDictionary<string, string>? environment = null) =>
        Start(command[0], command[1..], environment);

    public static RunningCommand Start(
        string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(false),
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        foreach (string name in start.Environment.Keys.Where(IsPeerSetting).ToList())
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        EtcdctlTimeouts.Raise(start.Environment, start.ArgumentList);
        var command = new RunningCommand(new Process { StartInfo = start });
        command._process.Start();
        command._process.BeginOutputReadLine();
        command._process.BeginErrorReadLine();
        return command;
    }

    /// <summary>Runs a program to its end.</summary>
    public static CommandResult Run(
        string program,
        IEnumerable<string> arguments,
        string input = "",
        IReadOnlyDictionary<string, string>? environment = null,
        TimeSpan? deadline = null)
    {
        // etcdctl and kubectl live for a moment, a tenth of which Go's garbage collector and its threads would take.
        var variables = new Dictionary<string, string>(environment ?? new Dictionary<string, string>())
        {
            ["GOGC"] = "off",
            ["GOMAXPROCS"] = "1",
        };
        using RunningCommand command = Start(program, arguments, variables);
        command.Write(input);
        command.EndInput();
        return command.WaitForEnd(deadline);
    }

    /// <summary>If the program has already exited, its exit code shows that.</summary>
    public void Write(string input)
    {
        try
        {
            _process.StandardInput.Write(input);
            _process.StandardInput.Flush();
        }
        catch (IOException)
        {
        }
    }

    public void EndInput()
    {
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
        }
    }

    public CommandResult WaitForEnd(TimeSpan? deadline = null)
    {
        if (!_process.WaitForExit(deadline ?? Deadline))
        {
            Kill();
            Assert.Fail($"{Describe()} did not end within {deadline ?? Deadline}\n{Output}\n{Errors}");
        }

        // Without a timeout this also waits for the rest of the output.
        _process.WaitForExit();
        return new CommandResult(_process.ExitCode, Output, Errors);
    }

    /// <summary>Waits until the program printed <paramref name="lines"/> lines.</summary>
    public void WaitForOutput(int lines) =>
        WaitFor(() => Volatile.Read(ref _outputLines) >= lines, $"{lines} lines of output");

    /// <summary>Waits for a text on standard error; false if the program exits before.</summary>
    public bool WaitForErrors(string text) => WaitForText(() => Errors, text);

    /// <summary>The same for standard output.</summary>
    public bool WaitForOutput(string text) => WaitForText(() => Output, text);

    private bool WaitForText(Func<string> read, string text)
    {
        // A program's exit can be seen before its last lines are read.
        WaitFor(
            () => Volatile.Read(ref _openStreams) == 0 || read().Contains(text, StringComparison.Ordinal), $"'{text}'");
        return read().Contains(text, StringComparison.Ordinal);
    }

    /// <summary>Sends SIGTERM.</summary>
    public void Terminate()
    {
        if (!HasEnded)
        {
            using var kill = Process.Start("kill", ["-TERM", _process.Id.ToString(CultureInfo.InvariantCulture)]);
            kill.WaitForExit();
        }
    }

    public void Kill()
    {
        if (!HasEnded)
        {
            _process.Kill();
            _process.WaitForExit();
        }
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    // Environment variables of the developer's shell, such as ETCDCTL_ENDPOINTS, must not affect the tests.
    private static bool IsPeerSetting(string name) => name.StartsWith("ETCD", StringComparison.Ordinal);

    private void WaitFor(Func<bool> condition, string what)
    {
        var clock = Stopwatch.StartNew();
        while (!condition())
        {
            if (clock.Elapsed > Deadline)
            {
                Assert.Fail($"{Describe()} gave no {what} within {Deadline}\n{Output}\n{Errors}");
            }

            Thread.Sleep(5);
        }
    }

    private string Describe() =>
        $"{Path.GetFileName(_process.StartInfo.FileName)} {string.Join(' ', _process.StartInfo.ArgumentList)}";

    private void Collect(string? line, StringBuilder target, int outputLines)
    {
        if (line is null)
        {
            Interlocked.Decrement(ref _openStreams);
            return;
        }

        lock (_lock)
        {
            target.Append(line).Append('\n');
        }

        Interlocked.Add(ref _outputLines, outputLines);
    }

    private string Read(StringBuilder source)
    {
        lock (_lock)
        {
            return source.ToString();
        }
    }
}
