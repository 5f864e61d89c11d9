using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Keelson.Cli;

/// <summary>
/// SIGTERM, SIGINT and, when the terminal is closed, SIGHUP request an orderly stop; further signals are ignored until
/// the end.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "It is needed until the process ends.")]
internal sealed partial class StopSignals
{
    // Never disposed: otherwise a second signal would kill the process during exit, after it has closed everything.
    private static readonly List<PosixSignalRegistration> Registrations = [];

    /// <summary>The kernel's number of the last one; 0 for none.</summary>
    private static volatile int _signal;

    private readonly TaskCompletionSource<string> _received =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly CancellationTokenSource _source = new();

    public StopSignals()
    {
        Registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGTERM, Receive));
        Registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGINT, Receive));
        Registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGHUP, Receive));
    }

    /// <summary>Completes with the signal's name.</summary>
    public Task<string> Received => _received.Task;

    /// <summary>Cancelled by the signal; for long waits, such as at the start.</summary>
    public CancellationToken Token => _source.Token;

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

    private void Receive(PosixSignalContext context)
    {
        context.Cancel = true;
        (_signal, string name) = context.Signal switch
        {
            PosixSignal.SIGINT => (2, "interrupt"),
            PosixSignal.SIGHUP => (1, "hangup"),
            _ => (15, "terminated"),
        };
        _received.TrySetResult(name);
        _source.Cancel();
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint SetHandler(int signal, nint handler);

    [LibraryImport("libc", EntryPoint = "raise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Raise(int signal);
}
