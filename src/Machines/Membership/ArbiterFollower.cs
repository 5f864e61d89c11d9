using Keelson.Base;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Membership;

/// <summary>
/// Copies the revoked keys of arbiters to a file, which the machine's member reads also before it has a store. Keys
/// that only the file has go to the store, so a restore undoes no revocation that one of its masters knows of.
/// </summary>
/// <param name="arbiter">This machine's name if it is an arbiter, which records its own key; otherwise null.</param>
internal sealed class ArbiterFollower(ArbiterKeys keys, string directory, string? arbiter, TimeProvider time)
{
    /// <summary>A machine that responds to this path refuses every key that was revoked before.</summary>
    public const string Path = "arbiters";

    private readonly Lock _lock = new();

    public async Task RunAsync(CancellationToken stop)
    {
        // The machine's start does not wait for this.
        await Task.Yield();
        while (true)
        {
            try
            {
                await keys.WaitForChangeAsync(await SynchronizeAsync(stop), stop);
                await Task.Delay(RetryDelays.UntilReady, time, stop);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // A store or a disk that fails is reported elsewhere, and `keelson leave` names this machine.
                await Task.Delay(RetryDelays.AfterFailure, time, stop);
            }
        }
    }

    /// <returns>The records as they were before.</returns>
    /// <exception cref="IOException">The store or the disk fails.</exception>
    public async Task<ArbiterRecords> SynchronizeAsync(CancellationToken stop)
    {
        ArbiterRecords records = await keys.ReadAsync(stop);
        foreach (string hash in Merge(records.Revoked).Except(records.Revoked))
        {
            await keys.RevokeAsync(hash, stop);
        }

        if (arbiter is not null && ArbiterFiles.ReadOwnHash(directory) is var own
            && !records.Known[arbiter].Contains(own))
        {
            await keys.RecordAsync(arbiter, own, stop);
        }

        return records;
    }

    private string[] Merge(IReadOnlyList<string> revoked)
    {
        lock (_lock)
        {
            string[] kept = HintFile.RevokedArbiters.Read(directory), all = [.. kept.Union(revoked)];
            if (!all.SequenceEqual(kept))
            {
                HintFile.RevokedArbiters.Write(directory, all);
            }

            return all;
        }
    }
}
