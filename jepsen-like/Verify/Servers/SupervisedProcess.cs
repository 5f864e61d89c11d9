using System.Diagnostics;
using Keelson.Processes;

namespace Keelson.Chaos.Servers;

/// <summary>A server's process, which is killed, paused and started again.</summary>
/// <param name="name">The server's name, for messages.</param>
/// <param name="log">The file for what it prints.</param>
/// <param name="command">Returns the executable and its arguments for each start.</param>
internal sealed class SupervisedProcess(string name, string log, Func<string[]> command) : IDisposable
{
    private ChildProcess? _process;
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
        try
        {
            _process = new ChildProcess(new ProcessStartInfo(words[0], words[1..]), Read);
        }
        catch (System.ComponentModel.Win32Exception exception)
        {
            throw new MemberEndedException(exception.Message);
        }
    }

    /// <summary>Kills it as the kernel would: it gets no chance to write anything.</summary>
    /// <exception cref="MemberEndedException">It had exited on its own, which a restart would hide.</exception>
    public void Kill()
    {
        RequireRunning();
        _process!.Kill();
    }

    /// <summary>Stops it in order, as a service manager does.</summary>
    public Task StopAsync()
    {
        Signal("TERM");
        return _process!.WaitForEndAsync();
    }

    public void Pause() => Signal("STOP");

    public void Resume() => Signal("CONT");

    /// <exception cref="MemberEndedException">It has ended.</exception>
    public void RequireRunning()
    {
        if (_process!.HasExited)
        {
            // Waits for the rest of what it printed, too.
            int exitCode = _process.WaitForEnd().ExitCode;
            string reason = _reason.Length > 0 ? _reason : "it printed nothing";
            throw new MemberEndedException($"{name} ended by itself with exit code {exitCode}: {reason} (log: {log})");
        }
    }

    public void Dispose() => _process?.Dispose();

    private void Signal(string signal)
    {
        RequireRunning();
        _process!.Signal(signal);
    }

    private void Read(string line, bool isError)
    {
        File.AppendAllText(log, line + "\n");
        _hasLoggedReady |= !isError && line == "ready";
        // In a JSON log the last line gives the reason. In other text the first does, and a stack trace or the usage
        // follows.
        if (isError && line.Length > 0 && (_reason.Length == 0 || _reason.StartsWith('{')))
        {
            _reason = line;
        }
    }
}
