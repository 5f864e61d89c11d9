using Keelson.EtcdServer.Logging;
using Keelson.Hosting;
using Keelson.Machines.Installation;
using Keelson.StoreServer.Logging;

namespace Keelson.Tools.Processes;

/// <summary>Connects a server to this process: its signals, console, clock and service manager.</summary>
internal sealed class ProcessHost : IDisposable
{
    private readonly HeapTrimmer _heap = new();
    private readonly Stream _output = LogTargets.Open(["stderr"], null, TimeProvider.System);

    public ProcessHost(string name, string logLevel) => Logger = new(_output, logLevel, name, TimeProvider.System);

    /// <summary>The context for commands that have no log.</summary>
    public static HostContext Console => new(TimeProvider.System)
    {
        Output = System.Console.Out,
        Warnings = System.Console.Error,
    };

    public StopSignals Signals { get; } = new();

    public JsonLineLogger Logger { get; }

    public HostContext Context => Console with
    {
        LoggerOf = Logger.For,
        RequestRestart = StopSignals.Restart,
        IsRestarting = static () => StopSignals.IsRestarting,
        IsMachineStopping = Systemd.IsMachineStoppingAsync,
        IsUninstalling = static () => Uninstallation.IsUnderway,
        ExtendStop = more => Logger.LogWarnings(Systemd.ExtendStop(more)),
    };

    public void NotifyReady() => Logger.LogWarnings(Systemd.NotifyReady());

    /// <summary>Repeats why the store has failed, because the status quotes the last line of a service.</summary>
    /// <param name="outcome">Such as "did not start".</param>
    /// <returns>The exit code.</returns>
    public async Task<int> ReportStoreFailureAsync(string outcome, string advice = "")
    {
        string cause = Logger.LastCriticalCause?.ReplaceLineEndings(" ").TrimEnd('.') ?? "see the log above";
        await System.Console.Error.WriteLineAsync($"{outcome}: {cause}{advice}");
        return ExitCode.Failure;
    }

    public void Dispose()
    {
        Logger.Dispose();
        _output.Dispose();
        _heap.Dispose();
    }
}
