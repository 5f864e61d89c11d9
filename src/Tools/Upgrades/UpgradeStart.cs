using Keelson.Base;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.Machines.Membership;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;
using Keelson.Rpc.Certificates;
using Keelson.Tools.Processes;
using Keelson.Tools.Progress;
using Keelson.Tools.Setup;

namespace Keelson.Tools.Upgrades;

/// <summary>
/// What <c>keelson upgrade</c> does before any machine restarts: the plan, the checks and the backup. The masters do
/// the rest.
/// </summary>
/// <param name="timeout">How long a machine may take for its check, and to be healthy.</param>
internal sealed class UpgradeStart(UpgradeStore store, string directory, TimeSpan timeout)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(10);

    /// <summary>After a restart or an election, the votes count again within seconds.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private static TimeProvider Time => TimeProvider.System;

    /// <param name="last">The plan that is replaced.</param>
    /// <returns>False if no machine needs the upgrade.</returns>
    /// <exception cref="IOException">The upgrade has not begun.</exception>
    public async Task<bool> RunAsync(GivenRelease given, StoredPlan last, Confirmation confirmation)
    {
        MachineFacts facts = await FindHealthAsync(given.Version);
        await Console.Out.WriteLineAsync(new UpgradePreview(facts, given.Version).Describe());
        await confirmation.AskAsync("Upgrade?", CancellationToken.None);
        var release = new Release(
            $"{Guid.NewGuid()}",
            given.Version,
            [.. given.Files.Values],
            [.. facts.Servers.Select(static server => server.Address)],
            timeout);
        await new JoinTokens(ApiClient.FromKubeconfig(Path.Combine(directory, "admin.kubeconfig"))).AllowPathsAsync(
            "keelson:upgrades",
            [$"{UpgradePaths.Root}/{UpgradePaths.Order}/*", $"{UpgradePaths.Root}/{UpgradePaths.File}/*"],
            "system:nodes");
        StoredPlan checking = await ReplaceAsync(last, UpgradePlan.Begin(release));
        try
        {
            given.Publish();
            return await CheckAndBeginAsync(checking);
        }
        catch (IOException exception)
        {
            await EndAsync(checking, UpgradeStage.Undone, exception.Message);
            throw new IOException($"{exception.Message}\nNo machine was changed.", exception);
        }
    }

    private async Task<bool> CheckAndBeginAsync(StoredPlan checking)
    {
        UpgradePlan plan = checking.Plan!;
        var machines = new UpgradePreview(await AwaitChecksAsync(checking), plan.Release.Version);
        string[] absent = [.. machines.Absent.Select(static machine => machine.Name)];
        string[] pending =
        [
            .. from machine in machines.Present
               where UpgradeRules.ProgressOf(machine, plan.Release)?.Phase != UpgradePhase.Current
               select machine.Name,
            .. absent,
        ];
        if (pending.Length == 0)
        {
            await EndAsync(checking, UpgradeStage.Done, "");
            return false;
        }

        await BackUpAsync();
        await ReplaceAsync(checking, plan with { Stage = UpgradeStage.Upgrading, Pending = pending, Absent = absent });
        return true;
    }

    private async Task<MachineFacts> FindHealthAsync(string version)
    {
        long started = Time.GetTimestamp();
        while (true)
        {
            MachineFacts facts = await new MachineSurvey(directory, SurveyTimeout, Time).RunAsync();
            if (new UpgradePreview(facts, version).FindObstacle() is not { } obstacle)
            {
                return facts;
            }

            if (!MachineDiagnosis.MayBeBusy(facts) || Time.GetElapsedTime(started) > Patience)
            {
                throw new IOException($"nothing was changed: {Finding.Printable(obstacle)}");
            }

            await Task.Delay(RetryDelays.AfterFailure);
        }
    }

    private async Task<MachineFacts> AwaitChecksAsync(StoredPlan checking)
    {
        Release release = checking.Plan!.Release;
        await Console.Out.WriteLineAsync("the machines fetch the new program, which checks them");
        long started = Time.GetTimestamp();
        for (TimeSpan next = ProgressPeriod; ; await Task.Delay(RetryDelays.AfterFailure))
        {
            MachineFacts facts = await NotifyAsync(checking);
            ILookup<UpgradePhase, string> all = new UpgradePreview(facts, release.Version).Present
                .Select(machine => (machine.Name, Progress: UpgradeRules.ProgressOf(machine, release)))
                .ToLookup(
                    static each => each.Progress?.Phase ?? UpgradePhase.Checking,
                    static each => Finding.Printable(
                        each.Progress is { Reason: [_, ..] reason } ? $"{each.Name} ({reason})" : each.Name));
            string awaited = facts.Unknown?.Text ?? Finding.List(all[UpgradePhase.Checking]);
            if (all.Contains(UpgradePhase.Refused))
            {
                throw new IOException($"{release.Version} cannot run on {Finding.List(all[UpgradePhase.Refused])}");
            }

            if (awaited.Length == 0)
            {
                return facts;
            }

            TimeSpan elapsed = Time.GetElapsedTime(started);
            if (elapsed > timeout)
            {
                throw new IOException($"the check takes longer than --timeout: {awaited}");
            }

            if (elapsed >= next)
            {
                await Console.Out.WriteLineAsync($"{elapsed.TotalSeconds,4:0} s  waiting for {awaited}");
                next += ProgressPeriod;
            }
        }
    }

    private async Task BackUpAsync()
    {
        string folder = BackupResult.Find(directory)?.Folder.Folder ?? Path.Combine(directory, "backups");
        var backups = new BackupFolder(folder, BackupFolder.BeforeUpgrade);
        string file = backups.PathOf(Time.GetUtcNow());
        BackupWork.RemoveKilled(backups);
        PrivateFiles.CreateDirectory(folder);
        await new ClusterBackup(ProcessHost.Console, new DownloadProgress())
            .RunAsync(directory, file, CancellationToken.None);
        await Console.Out.WriteLineAsync($"saved a backup, which stays until you delete it: {file}");
    }

    private Task<MachineFacts> NotifyAsync(StoredPlan plan) =>
        new MachineSurvey(directory, SurveyTimeout, Time) { ReportPath = plan.NoticePath }.RunAsync();

    /// <summary>The machines then delete their files. It does nothing once the upgrade has begun.</summary>
    private async Task EndAsync(StoredPlan checking, UpgradeStage end, string failure)
    {
        await store.ReplaceAsync(checking, checking.Plan! with { Stage = end, Failure = failure }, default);
        await NotifyAsync(await store.ReadAsync(CancellationToken.None));
    }

    private async Task<StoredPlan> ReplaceAsync(StoredPlan read, UpgradePlan next)
    {
        await store.ReplaceAsync(read, next, CancellationToken.None);
        StoredPlan now = await store.ReadAsync(CancellationToken.None);
        return now.Plan?.Release.Id == next.Release.Id
            ? now
            : throw new IOException("another `keelson upgrade` has changed the plan meanwhile: repeat this command");
    }
}
