using Keelson.Base;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Machines.Installation;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;
using Keelson.Tools.Processes;
using Keelson.Tools.Setup;

namespace Keelson.Tools.Upgrades;

/// <summary><c>keelson upgrade</c>: begins an upgrade, or finds it under way, and shows its progress.</summary>
internal sealed class ClusterUpgrade(string directory, TimeSpan timeout, Confirmation confirmation)
{
    private const string GoesOn = "The masters go on by themselves. `keelson upgrade` shows how far they are.";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(30);

    private static TimeProvider Time => TimeProvider.System;

    /// <param name="paths">None to show the latest upgrade.</param>
    public async Task RunAsync(string[] paths)
    {
        Systemd.RequireControl();
        MachineDirectory.RequireMaster(directory);
        using var interruption = new Interruption { State = "No machine was changed. Repeat this command to begin." };
        GivenRelease? given = paths.Length == 0 ? null : await GivenRelease.ReadAsync(paths);
        StoreConnection[] contacts =
            StoreConnection.Open(directory, MachineDirectory.ReadSettings(directory), RequestTimeout);
        try
        {
            UpgradeStore[] stores = Array.ConvertAll(contacts, static each => new UpgradeStore(each.CreateClient()));
            (UpgradeStore store, StoredPlan last) = await ReadAsync(stores);
            if (given is null || await BeginAsync(given, store, last))
            {
                interruption.State = GoesOn;
                (UpgradePlan? plan, bool wasBusy) = await FollowAsync(stores);
                if (plan is null && (wasBusy || given is not null))
                {
                    throw new IOException(
                        "a restore has ended the upgrade, so the machines may run different programs: repeat it");
                }

                await ConcludeAsync(plan);
            }
        }
        finally
        {
            Array.ForEach(contacts, static contact => contact.Dispose());
        }
    }

    private static async Task<(UpgradeStore Store, StoredPlan Read)> ReadAsync(UpgradeStore[] stores)
    {
        string reason = "";
        foreach (UpgradeStore store in stores)
        {
            try
            {
                return (store, await store.ReadAsync(CancellationToken.None));
            }
            catch (IOException exception)
            {
                reason = exception.Message;
            }
        }

        throw new IOException($"{reason}. `keelson status` shows what to do");
    }

    /// <exception cref="IOException">Not every machine that could be reached runs the new program.</exception>
    private async Task ConcludeAsync(UpgradePlan? plan)
    {
        if (plan is not { Stage: not UpgradeStage.Checking })
        {
            await Console.Out.WriteLineAsync("No upgrade is under way. To begin one, name its .deb or .tar.gz.");
            return;
        }

        string late = plan.Pending.Count == 0 ? "" : $" {Finding.List(plan.Pending)} will follow after coming back.";
        if (plan.Stage is UpgradeStage.Returning or UpgradeStage.Undone)
        {
            string failure = string.Join('\n', plan.Failure.Split('\n').Select(Finding.Printable));
            throw new IOException(
                $"the upgrade to {plan.Release.Version} has failed: {failure}\n"
                + $"The machines run their previous program.{late}");
        }

        MachineFacts facts = await new MachineSurvey(directory, SurveyTimeout, Time).RunAsync();
        var outcome = new UpgradeOutcome(plan, facts);
        await Console.Out.WriteLineAsync($"The cluster runs {plan.Release.Version}.{late}");
        foreach (string omission in outcome.Omissions)
        {
            await Console.Out.WriteLineAsync($"  {Finding.Printable(omission)}");
        }

        foreach (Finding finding in VxlanDiagnosis.Of(facts).Concat(ClusterDiagnosis.OfEncryption(facts)))
        {
            await Console.Out.WriteLineAsync($"{finding}");
        }

        string[] failures =
        [
            .. outcome.Failures.Union(plan.Failure.Length > 0 ? [plan.Failure] : [])
                .SelectMany(static text => text.Split('\n')).Select(Finding.Printable),
        ];
        if (failures.Length > 0)
        {
            throw new IOException($"a machine keeps its previous program: {string.Join('\n', failures)}");
        }
    }

    /// <returns>Whether there is an upgrade to follow.</returns>
    private async Task<bool> BeginAsync(GivenRelease given, UpgradeStore store, StoredPlan last)
    {
        if (last.Plan is { IsBusy: true } busy)
        {
            if (!given.IsSameAs(busy.Release))
            {
                throw new IOException(
                    $"an upgrade to {busy.Release.Version} is under way, with other files: `keelson upgrade` shows it");
            }

            return true;
        }

        if (!await new UpgradeStart(store, directory, timeout).RunAsync(given, last, confirmation))
        {
            await Console.Out.WriteLineAsync($"All machines that take part run {given.Version} already.");
            return false;
        }

        return true;
    }

    /// <summary>This master's store is away during its own turn.</summary>
    private async Task<(UpgradePlan? Plan, bool WasBusy)> FollowAsync(UpgradeStore[] stores)
    {
        long started = Time.GetTimestamp();
        (string Text, long At) shown = ("", started);
        bool wasBusy = false;
        for (long seen = started; ; await Task.Delay(RetryDelays.UntilOthersAct))
        {
            string text = shown.Text;
            try
            {
                UpgradePlan? plan = (await ReadAsync(stores)).Read.Plan;
                if (plan is not { IsBusy: true })
                {
                    return (plan, wasBusy);
                }

                wasBusy = true;
                seen = Time.GetTimestamp();
                if (plan.Turn.Count > 0 || plan.Awaited.Count > 0)
                {
                    text = UpgradeDriver.Describe(plan);
                }
            }
            catch (IOException exception) when (Time.GetElapsedTime(seen) > UpgradeRules.LongestTurn(timeout))
            {
                throw new IOException($"{ServiceStart.Unit} has not come back: {exception.Message}", exception);
            }
            catch (IOException)
            {
                // The last step is shown again below.
            }

            if (text != shown.Text || Time.GetElapsedTime(shown.At) > ProgressPeriod)
            {
                await Console.Out.WriteLineAsync($"{Time.GetElapsedTime(started).TotalSeconds,4:0} s  {text}");
                shown = (text, Time.GetTimestamp());
            }
        }
    }
}
