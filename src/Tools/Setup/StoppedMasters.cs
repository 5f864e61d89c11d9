using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;
using Keelson.StoreServer.Membership;
using Keelson.Tools.Settings;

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

    /// <summary>Whether the master waits for an earlier restore on this machine, which replaced nothing.</summary>
    public bool Has(OldMaster master) => HintFile.Stopped.Read(directory) is [var restorer, .. var urls]
        && urls.Contains(master.Url) && master.Report?.HeldBy == restorer;

    /// <summary>Call it before the masters are told to stop.</summary>
    public void Record(IEnumerable<OldMaster> masters) =>
        Write(Finding.Printable(MachineSettings.HostName), [.. masters.Select(static master => master.Url)]);

    public void Dispose() => held.Dispose();

    private static StoppedMasters? TryOpen(string directory) =>
        MachineDirectory.TryHold(directory, MachineDirectory.RestoreLockFile) is { } held ? new(directory, held) : null;

    /// <summary>A master leaves the record once it has reported that it no longer waits for this machine.</summary>
    private async Task ReleaseAsync(OldMasters masters)
    {
        if (File.ReadAllLines(HintFile.Stopped.PathIn(directory)) is not [var restorer, .. var urls])
        {
            Write("", []);
            return;
        }

        OldMaster[] all = await Task.WhenAll(urls.Select(masters.AskAsync));
        await masters.ReleaseAsync(Array.FindAll(all, Has));
        Write(restorer, [.. from master in all where master.Report is null || Has(master) select master.Url]);
    }

    private void Write(string restorer, string[] urls)
    {
        if (urls.Length > 0)
        {
            HintFile.Stopped.Write(directory, [restorer, .. urls]);
        }
        else
        {
            File.Delete(HintFile.Stopped.PathIn(directory));
            DurableFiles.SyncDirectory(directory);
        }
    }
}
