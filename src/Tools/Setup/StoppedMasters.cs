using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.StoreServer.Membership;

namespace Keelson.Tools.Setup;

/// <summary>
/// The record of the masters and arbiters that a restore on this machine has stopped. It leaves the directory together
/// with the former state. So if it is there while no restore runs, nothing was restored, and they may serve again.
/// </summary>
internal sealed class StoppedMasters(string directory, FileStream held) : IDisposable
{
    /// <summary>The service has the lock only for one round of requests.</summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromMinutes(1);

    /// <exception cref="IOException">Another restore is running on this machine.</exception>
    public static async Task<StoppedMasters> OpenAsync(string directory, CancellationToken stop)
    {
        for (TimeSpan waited = default; waited < LockTimeout; waited += RetryDelays.UntilReady)
        {
            if (TryOpen(directory) is { } opened)
            {
                return opened;
            }

            await Task.Delay(RetryDelays.UntilReady, stop);
        }

        throw new IOException($"another restore is running in {directory}: wait for it, or end it");
    }

    /// <summary>
    /// For the start of the service. Returns once no master waits for a restore that was killed on this machine.
    /// </summary>
    public static async Task ReleaseAbandonedAsync(string directory)
    {
        while (HintFile.Stopped.IsIn(directory) && MachineFile.Find(directory) is { } machine)
        {
            try
            {
                using StoppedMasters? stopped = TryOpen(directory);
                if (stopped is not null)
                {
                    var requests = new MachineRequests(ArbiterFiles.PeerSecurityOf(directory, machine.IsArbiter));
                    await stopped.ReleaseAsync(new OldMasters(requests.CallAsync));
                }
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                await Console.Error.WriteLineAsync($"the masters that a restore has stopped wait: {exception.Message}");
            }

            await Task.Delay(RetryDelays.AfterLastingFailure);
        }
    }

    /// <summary>
    /// Call it before the masters are told to stop. It continues the hold of an earlier restore here that replaced
    /// nothing, so that one release ends both.
    /// </summary>
    /// <returns>The hold to give them.</returns>
    public string Record(IEnumerable<OldMaster> masters, string newHold)
    {
        (string hold, string[] urls) = Read() ?? (newHold, []);
        Write(hold, [.. urls.Union(masters.Select(static master => master.Url))]);
        return hold;
    }

    public void Dispose() => held.Dispose();

    private static StoppedMasters? TryOpen(string directory) =>
        MachineDirectory.TryHold(directory, MachineDirectory.RestoreLockFile) is { } held ? new(directory, held) : null;

    /// <summary>A master leaves the record once it has reported that it no longer waits for this machine.</summary>
    private async Task ReleaseAsync(OldMasters masters)
    {
        (string hold, string[] urls) = Read() ?? ("", []);
        OldMaster[] all = await Task.WhenAll(urls.Select(masters.AskAsync));
        await masters.ReleaseAsync(Array.FindAll(all, master => master.WaitsFor(hold)), hold);
        Write(hold, [.. from master in all where master.Report is null || master.WaitsFor(hold) select master.Url]);
    }

    private (string Hold, string[] Urls)? Read() =>
        HintFile.Stopped.PathIn(directory) is var path && File.Exists(path)
        && File.ReadAllLines(path) is [var hold, .. var urls]
            ? (hold, urls)
            : null;

    private void Write(string hold, string[] urls)
    {
        if (urls.Length > 0)
        {
            HintFile.Stopped.Write(directory, [hold, .. urls]);
        }
        else
        {
            File.Delete(HintFile.Stopped.PathIn(directory));
            DurableFiles.SyncDirectory(directory);
        }
    }
}
