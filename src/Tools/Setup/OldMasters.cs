using System.Collections.Concurrent;
using Keelson.Base;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Machines.Status;
using Keelson.Tools.Settings;

namespace Keelson.Tools.Setup;

/// <summary>Finds, stops and brings back the masters and arbiters of the cluster that a restore replaces.</summary>
/// <param name="ask">Sends a request with a path to the machine at a peer URL.</param>
internal sealed class OldMasters(Func<string, string, CancellationToken, Task<byte[]?>> ask)
{
    private const int MastersMax = 64;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Servers drain within seconds.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The time that writes get which a master has taken just before its pause.</summary>
    private static readonly TimeSpan LastWrites = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, bool> _missed = [];

    private static TimeProvider Time => TimeProvider.System;

    /// <summary>Also asks the members that these name, which may have joined after the backup.</summary>
    public async Task<OldMaster[]> FindAsync(IEnumerable<string> urls)
    {
        List<OldMaster> found = [];
        HashSet<string> asked = [];
        bool IsNew(string url) => asked.Count < MastersMax && Uri.TryCreate(url, UriKind.Absolute, out Uri? parsed)
            && !AddressChoice.IsOwn(parsed.IdnHost) && asked.Add(url);

        for (string[] next = [.. urls.Where(IsNew)]; next.Length > 0;)
        {
            OldMaster[] round = await Task.WhenAll(next.Select(AskAsync));
            found.AddRange(round);
            next = [.. round.SelectMany(static master => master.Report?.Peers ?? []).Where(IsNew)];
        }

        return [.. found];
    }

    /// <summary>
    /// Returns once this machine's member, and so its backup, has every write that the others have acknowledged. If
    /// they just stopped, it might never learn that the last ones were committed.
    /// </summary>
    /// <param name="own">This machine's peer URL; null if it is no member.</param>
    public async Task CollectWritesAsync(IEnumerable<OldMaster> masters, string? own, CancellationToken stop)
    {
        await Task.WhenAll(masters.Select(master => TellAsync(master, $"{RestoreHold.Path}/{RestoreHold.Pause}")));
        await Task.Delay(LastWrites, stop);
        if (own is not null)
        {
            // A member catches up with the leader before it reports.
            await AskAsync(own).WaitAsync(stop);
        }
    }

    /// <summary>Returns once none of them serves, and all wait for this restore.</summary>
    /// <exception cref="IOException">One does not stop.</exception>
    public Task HoldAsync(IEnumerable<OldMaster> masters, string hold, CancellationToken stop) =>
        Task.WhenAll(masters.Select(master => HoldAsync(master, hold, stop)));

    /// <summary>Lets a master serve again, unless another restore holds it. It reports the first failure.</summary>
    /// <returns>False if the master may still wait.</returns>
    public async Task<bool> ReleaseAsync(string url, string hold)
    {
        OldMaster master = await AskAsync(url);
        string? error = await EndHoldAsync(master, hold);
        if (error is null || _missed.TryAdd(url, true))
        {
            await Console.Error.WriteLineAsync(error is null
                ? $"{master} no longer waits for this restore"
                : $"{master} may stay stopped ({error}): `keelson status` there says what to do");
        }

        return error is null;
    }

    /// <param name="line">Joins the restored cluster in its role.</param>
    /// <param name="directory">That of the restored master.</param>
    /// <returns>Why it has not rejoined; null if it has.</returns>
    public async Task<string?> RejoinAsync(OldMaster master, JoinRequest line, string directory, TimeSpan timeout)
    {
        string path = $"{RestoreHold.Path}/{RestoreHold.Rejoin}/{line.Masters}/{line.Token}/{line.CAHash}/{line.Key}";
        if (await TellAsync(master, path) is { } refusal)
        {
            return refusal;
        }

        long started = Time.GetTimestamp();
        for (TimeSpan next = ProgressPeriod; !await HasJoinedAsync(master, directory);)
        {
            TimeSpan elapsed = Time.GetElapsedTime(started);
            if ((await AskAsync(master.Url)).Report?.RejoinError is { } error)
            {
                return Finding.Printable(error);
            }

            if (elapsed > timeout)
            {
                return "it takes too long; `journalctl -u keelson-rejoin` there says why";
            }

            if (elapsed >= next)
            {
                await Console.Out.WriteLineAsync($"{elapsed.TotalSeconds,4:0} s  waiting for {master}");
                next += ProgressPeriod;
            }

            await Task.Delay(RetryDelays.UntilOthersAct);
        }

        return null;
    }

    /// <summary>Whether the machine at that URL votes in the cluster of the directory's master.</summary>
    public static async Task<bool> HasJoinedAsync(OldMaster master, string directory)
    {
        try
        {
            using var store = new StoreMembers(directory, Time);
            return (await store.ListAsync()).Any(
                member => member is { IsLearner: false, Name.Length: > 0 } && member.PeerURLs.Contains(master.Url));
        }
        catch (IOException)
        {
            // The member may be in an election, and the caller asks again.
            return false;
        }
    }

    public async Task<OldMaster> AskAsync(string url) =>
        new(url, await MachineResponse.AskAsync(RequestTimeout, Time, end => ask(url, MachineReport.Path, end)));

    /// <summary>The response to the request may be lost as the master stops, so only its report counts.</summary>
    private async Task HoldAsync(OldMaster master, string hold, CancellationToken stop)
    {
        string path = $"{RestoreHold.Path}/{RestoreHold.Begin}/{hold}";
        long started = Time.GetTimestamp();
        string? error = await TellAsync(master, path);
        while (await AskAsync(master.Url).WaitAsync(stop) is var now && !now.WaitsFor(hold))
        {
            if (Time.GetElapsedTime(started) > StopTimeout)
            {
                throw new IOException(
                    $"{master} does not stop serving ({error ?? now.Response.Error?.Text ?? "it is slow"}), so nothing "
                    + "was restored: run `systemctl stop keelson` there, and repeat this command");
            }

            if (error is not null && now.Report is not null)
            {
                error = await TellAsync(master, path);
            }

            await Task.Delay(RetryDelays.UntilReady, stop);
        }
    }

    /// <summary>A master that is still stopping cannot be told yet.</summary>
    private async Task<string?> EndHoldAsync(OldMaster master, string hold)
    {
        const string Path = $"{RestoreHold.Path}/{RestoreHold.End}";
        long started = Time.GetTimestamp();
        while (true)
        {
            string? error = await TellAsync(master, $"{Path}/{hold}");
            if (error is not null && (await AskAsync(master.Url)).Report is { } report
                && (report.HeldBy ?? hold) == hold)
            {
                // A master of release 0.6.0 does not take the name of a hold.
                error = await TellAsync(master, Path);
            }

            if (error is null || Time.GetElapsedTime(started) > RequestTimeout * 2)
            {
                return error;
            }

            await Task.Delay(RetryDelays.UntilReady);
        }
    }

    /// <returns>Why the master has not taken the request; null if it has.</returns>
    private async Task<string?> TellAsync(OldMaster master, string path)
    {
        (byte[]? response, QueryFailure? error) =
            await TimedQuery.RunAsync(RequestTimeout, Time, end => ask(master.Url, path, end));
        return response is null ? Finding.Printable(error?.Text ?? "it is not waiting for a restore") : null;
    }
}
