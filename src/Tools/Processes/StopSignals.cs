using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Keelson.Tools.Processes;

/// <summary>
/// SIGTERM, SIGINT and, when the terminal is closed, SIGHUP request an orderly stop; further signals are ignored until
/// the end.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "It is needed until the process ends.")]
internal sealed partial class StopSignals
{
    // A server keeps these: otherwise a second signal would kill it during exit, after it has closed everything.
    private static readonly List<PosixSignalRegistration> Registrations = [];

    /// <summary>The kernel's number of the last signal; 0 for none.</summary>
    private static volatile int _signal;

    private static volatile StopSignals? _current;
    private static volatile string? _restartReason;

    private readonly TaskCompletionSource<string> _received =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly CancellationTokenSource _source = new();

    public StopSignals()
    {
        Registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGTERM, Receive));
        Registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGINT, Receive));
        Registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, Receive));
        _current = this;
        if (_signal != 0)
        {
            // The signal came between two runs of a restart.
            Stop("terminated");
        }
    }

    /// <summary>Whether the command is stopping only to run again.</summary>
    public static bool IsRestarting => _restartReason is not null && _signal == 0;

    public static bool WasReceived => _signal != 0;

    /// <summary>Completes with the signal's name.</summary>
    public Task<string> Received => _received.Task;

    /// <summary>Cancelled by the signal; for long waits, such as at the start.</summary>
    public CancellationToken Token => _source.Token;

    /// <summary>For a step that must clean up after a signal, in a command that a signal may otherwise end.</summary>
    public static async Task CatchDuringAsync(Func<CancellationToken, Task> step)
    {
        CancellationToken stop = new StopSignals().Token;
        await step(stop);
        Registrations.ForEach(static registration => registration.Dispose());
        stop.ThrowIfCancellationRequested();
    }

    /// <summary>
    /// Ends the process by the signal that stopped it, as etcd does after an orderly stop. The parent process sees
    /// that; shells show 143 or 130. Does nothing if there was none.
    /// </summary>
    public static void Reraise()
    {
        const nint endsProcess = 0;
        if (_signal != 0)
        {
            _ = SetHandler(_signal, endsProcess);
            _ = Raise(_signal);
        }
    }

    /// <summary>Stops the running command in order, to be run again in this process.</summary>
    public static void Restart(string reason)
    {
        _restartReason = reason;
        _current?.Stop(reason);
    }

    /// <summary>Why the command that has just ended is to run again; null if it is not.</summary>
    public static string? TakeRestart() => _signal == 0 ? Interlocked.Exchange(ref _restartReason, null) : null;

    private void Receive(PosixSignalContext context)
    {
        context.Cancel = true;
        (_signal, string name) = context.Signal switch
        {
            PosixSignal.SIGINT => (2, "interrupt"),
            PosixSignal.SIGHUP => (1, "hangup"),
            _ => (15, "terminated"),
        };
        Stop(name);
    }

    private void Stop(string reason)
    {
        _received.TrySetResult(reason);
        _source.Cancel();
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "raise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Raise(int signal);
}
