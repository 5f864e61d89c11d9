using Keelson.Hosting.Machines;

namespace Keelson.Hosting.Status;

/// <summary>What came of asking a machine for its report.</summary>
/// <param name="Report">Null if there is none.</param>
/// <param name="Error">Why there is none; null if there is one.</param>
internal sealed record MachineResponse(MachineReport? Report, string? Error)
{
    /// <summary>The machine responds, and knows no reports.</summary>
    public static MachineResponse OfEarlierRelease { get; } = new(null, "it runs an earlier release");

    /// <summary>An external store knows the master, and has no API server of it.</summary>
    public static MachineResponse OfStoppedMaster { get; } = new(null, "it does not run");

    public static async Task<MachineResponse> AskAsync(
        TimeSpan timeout, TimeProvider time, Func<CancellationToken, Task<byte[]?>> ask)
    {
        (MachineResponse? response, string? error) = await TimedQuery.RunAsync(timeout, time, async deadline =>
            await ask(deadline) is { } page ? new MachineResponse(MachineReport.Parse(page), null) : OfEarlierRelease);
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
