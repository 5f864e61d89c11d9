using System.Diagnostics;

namespace Keelson.Chaos.Servers;

/// <summary>A server's process, which is killed, paused and started again.</summary>
/// <param name="name">The server's name, for messages.</param>
/// <param name="log">The file for what it prints.</param>
/// <param name="command">Returns the executable and its arguments for each start.</param>
internal sealed class ServerProcess(string name, string log, Func<string[]> command) : IDisposable
{
    private readonly Lock _gate = new();
    private Process? _process;
    private string _reason = "";
    private volatile bool _hasLoggedReady;

    public string Name => name;

    public int Id => _process!.Id;

    public bool HasExited => _process!.HasExited;

    /// <summary>Whether it has printed the line "ready" since its last start.</summary>
    public bool HasLoggedReady => _hasLoggedReady;

    /// <summary>Starts it on its existing data.</summary>
    /// <exception cref="MemberEndedException">There is no such program.</exception>
    public void Start()
    {
        string[] words = command();
        _process?.Dispose();
        _reason = "";
        _hasLoggedReady = false;
        _process = Launch(
            new ProcessStartInfo(words[0], words[1..]) { RedirectStandardOutput = true, RedirectStandardError = true });
        _process.OutputDataReceived += (_, line) => ReadOutput(line.Data);
        _process.ErrorDataReceived += (_, line) => ReadError(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Kills it as the kernel or a power cut would: it gets no chance to write anything.</summary>
    /// <exception cref="MemberEndedException">It had exited on its own, which a restart would hide.</exception>
    public void Kill()
    {
        RequireRunning();
        End();
    }

    /// <summary>Stops it in order, as a service manager does.</summary>
    public Task StopAsync()
    {
        Signal("-TERM");
        return _process!.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(1));
    }

    public void Pause() => Signal("-STOP");

    public void Resume() => Signal("-CONT");

    /// <exception cref="MemberEndedException">It has ended.</exception>
    public void RequireRunning()
    {
        if (_process!.HasExited)
        {
            // Waits for the rest of what it printed, too.
            _process.WaitForExit();
            string reason = _reason.Length > 0 ? _reason : "it printed nothing";
            throw new MemberEndedException(
                $"{name} ended by itself with exit code {_process.ExitCode}: {reason} (log: {log})");
        }
    }

    public void Dispose()
    {
        if (_process is { HasExited: false })
        {
            End();
        }

        _process?.Dispose();
    }

    private static Process Launch(ProcessStartInfo command)
    {
        try
        {
            return Process.Start(command)!;
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            throw new MemberEndedException(exception.Message);
        }
    }

    private void End()
    {
        _process!.Kill();
        _process.WaitForExit();
    }

    private void Signal(string signal)
    {
        RequireRunning();
        // Every shell has kill built in, but a minimal system has no program of that name.
        Tool.Run("sh", "-c", $"kill {signal} {Id}");
    }

    private void ReadOutput(string? line)
    {
        Log(line);
        _hasLoggedReady |= line == "ready";
    }

    private void ReadError(string? line)
    {
        Log(line);
        // In a JSON log the last line gives the reason. In other text the first does, and a stack trace or the usage
        // follows.
        if (line is { Length: > 0 } && (_reason.Length == 0 || _reason.StartsWith('{')))
        {
            _reason = line;
        }
    }

    private void Log(string? line)
    {
        lock (_gate)
        {
            File.AppendAllText(log, line is null ? "" : line + "\n");
        }
    }
}
