using Keelson.Hosting.Local;

namespace Keelson.Machines.Status;

/// <summary>What came of asking a machine for its report.</summary>
/// <param name="Report">Null if there is none.</param>
/// <param name="Error">Why there is none; null if there is one.</param>
internal sealed record MachineResponse(MachineReport? Report, QueryFailure? Error)
{
    /// <summary>Something responds, and knows no reports.</summary>
    public static MachineResponse WithoutReport { get; } =
        new(null, new("it is no master, arbiter or node of release 0.6.0 or later", FailureKind.Unsupported));

    /// <summary>An external store knows the master, and has no API server of it.</summary>
    public static MachineResponse OfStoppedMaster { get; } = new(null, new("it does not run"));

    public bool IsUnsupported => Error?.Kind == FailureKind.Unsupported;

    public static async Task<MachineResponse> AskAsync(
        TimeSpan timeout, TimeProvider time, Func<CancellationToken, Task<byte[]?>> ask)
    {
        (MachineResponse? response, QueryFailure? error) = await TimedQuery.RunAsync(timeout, time, async deadline =>
            await ask(deadline) is { } page ? new MachineResponse(MachineReport.Parse(page), null) : WithoutReport);
        return response ?? new MachineResponse(null, error);
    }
}

/// <summary>A machine of the cluster, whether it responds or not.</summary>
internal sealed record ClusterMachine(string Name, MachineRole Role, MachineResponse Response)
{
    public MachineReport? Report => Response.Report;

    /// <summary>Another finding says that it is down.</summary>
    public bool IsDown { get; init; }

    /// <summary>A kubelet, which has no report to give.</summary>
    public bool IsKubelet { get; init; }
}
