using System.Runtime.InteropServices;
using Keelson.Bench.Load.Reports;
using Keelson.Chaos.Commands;

if (!OperatingSystem.IsLinux())
{
    await Console.Error.WriteLineAsync($"error: {VerifyCommand.Name} runs on Linux only");
    return 2;
}

Screen.Adapt();
using var stopping = new CancellationTokenSource();
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
using var hungUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Stop);
return await VerifyCommand.RunAsync(args, stopping.Token);

// No signal ends the process, not even a second one: faults must be undone, and each step of that has a time limit.
void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    if (signal.Signal == PosixSignal.SIGHUP)
    {
        // The terminal is gone, and a write to it would fail.
        Console.SetOut(TextWriter.Null);
        Console.SetError(TextWriter.Null);
    }

    Console.Error.WriteLine("stopping: faults are undone, data is removed, and the report is written");
    stopping.Cancel();
}
