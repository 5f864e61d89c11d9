namespace Keelson.Hosting.Local.Life;

/// <summary>
/// Records the masters and arbiters that a restore on this machine stops. A successful restore replaces that record.
/// So if it is there while no restore runs, nothing was restored, and they may serve again.
/// </summary>
/// <param name="release">Tells the master at a peer URL to end a hold. False if it may still wait.</param>
internal sealed class StoppedMasters(MachineLife life, Func<string, string, Task<bool>> release)
{
    /// <summary>Runs a restore, and lets the masters serve again unless it has succeeded.</summary>
    /// <param name="urls">The masters that it will stop.</param>
    /// <param name="newHold">It continues the hold of an earlier restore that failed, so one release ends both.</param>
    /// <param name="restore">Gets the hold to give them. The caller has the lock of restores.</param>
    public async Task RunAsync(string[] urls, string newHold, Func<string, Task> restore)
    {
        MachineRecord? before = life.TryRead();
        StoppedPeers? earlier = before?.Stopped;
        var stopped = new StoppedPeers(earlier?.Hold ?? newHold, [.. urls.Union(earlier?.Urls ?? [])]);
        if (before is not null && stopped.Urls.Count > 0)
        {
            life.Change(record => record with { Stopped = stopped });
        }

        try
        {
            await restore(stopped.Hold);
        }
        finally
        {
            await ReleaseAsync(life.TryRead() is { } after ? after.Stopped : stopped);
        }
    }

    /// <summary>For the start of the service, after a restore was killed on this machine.</summary>
    /// <returns>False if a master may still wait.</returns>
    public async Task<bool> ReleaseAbandonedAsync()
    {
        if (life.Read().Stopped is null)
        {
            return true;
        }

        using IDisposable? restoring = life.Files.TryHold(MachineDirectory.RestoreLockFile);
        return restoring is not null && await ReleaseAsync(life.Read().Stopped);
    }

    private async Task<bool> ReleaseAsync(StoppedPeers? stopped)
    {
        if (stopped is not var (hold, urls))
        {
            return true;
        }

        bool[] released = await Task.WhenAll(urls.Select(url => release(url, hold)));
        string[] left = [.. urls.Where((_, at) => !released[at])];

        // If the record keeps them, the next start only tells them again.
        life.TryChange(record => record with { Stopped = left is [] ? null : new(hold, left) }, static _ => { });
        return left is [];
    }
}
