using System.CommandLine;
using System.Runtime;
using System.Runtime.InteropServices;
using Keelson.Bench.Load.Reports;
using Keelson.Bench.Scale;

Screen.Adapt();

// Compacting the nodes' heap takes seconds, which would count as the servers' latency.
GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;

// An orderly exit stops the servers and removes their data. The codes are those that shells expect.
using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, static _ => Environment.Exit(130));
using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, static _ => Environment.Exit(143));
InvocationConfiguration invocation = new() { ProcessTerminationTimeout = null };
return await ScaleCommand.Create().Parse(args).InvokeAsync(invocation);
