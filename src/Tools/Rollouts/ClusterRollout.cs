using Keelson.Base;
using Keelson.Hosting.Local;
using Keelson.Hosting.Stores;
using Keelson.Machines.Installation;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Tools.Processes;
using Keelson.Tools.Setup;

namespace Keelson.Tools.Rollouts;

/// <summary>Begins an upgrade or a change of settings, or finds it under way, and shows its progress.</summary>
internal sealed class ClusterRollout(PlanKind kind, string directory, TimeSpan timeout, Confirmation confirmation)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(30);

    private static TimeProvider Time => TimeProvider.System;

    /// <param name="read">Returns null to show the latest rollout.</param>
    public async Task RunAsync(Func<Task<IGivenRelease?>> read)
    {
        MachineDirectory.RequireMaster(directory);
        using var interruption = new Interruption { State = "No machine was changed. Repeat this command to begin." };
        IGivenRelease? given = await read();
        using StoreConnections contacts =
            StoreConnection.Open(directory, MachineDirectory.ReadSettings(directory), RequestTimeout);
        RolloutStore[] stores = [.. contacts.Select(each => new RolloutStore(each.CreateClient(), kind))];
        (RolloutStore store, StoredPlan last) = await ReadAsync(stores);
        if (given is null || await BeginAsync(given, store, last))
        {
            interruption.State = $"The masters go on by themselves. `{kind.Command}` shows how far they are.";
            (RolloutPlan? plan, bool wasBusy) = await FollowAsync(stores);
            if (plan is null && (wasBusy || given is not null))
            {
                throw new IOException($"a restore has ended {kind.Noun}, so the machines may differ: repeat it");
            }

            await ConcludeAsync(plan);
        }
    }

    private static async Task<(RolloutStore Store, StoredPlan Read)> ReadAsync(RolloutStore[] stores)
    {
        string reason = "";
        foreach (RolloutStore store in stores)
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

    /// <exception cref="IOException">Not every machine that could be reached has the release.</exception>
    private async Task ConcludeAsync(RolloutPlan? plan)
    {
        if (plan is not { Stage: not RolloutStage.Checking })
        {
            await Console.Out.WriteLineAsync(kind == PlanKind.Upgrade
                ? "No upgrade is under way. To begin one, name its .deb or .tar.gz."
                : "No change is under way. To begin one, give NAME=VALUE.");
            return;
        }

        RolloutWords words = plan.Release.Words;
        string late = plan.Pending.Count == 0 ? "" : $" {Finding.List(plan.Pending)} will follow after coming back.";
        if (plan.Stage is RolloutStage.Returning or RolloutStage.Undone)
        {
            string failure = string.Join('\n', plan.Failure.Split('\n').Select(Finding.Printable));
            throw new IOException(
                $"the {words.Title} has failed: {failure}\nThe machines run their {words.Previous}.{late}");
        }

        MachineFacts facts = await new MachineSurvey(directory, SurveyTimeout, Time).RunAsync();
        var outcome = new RolloutOutcome(plan, facts);
        await Console.Out.WriteLineAsync(words.Done + late);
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
            throw new IOException($"a machine keeps its {words.Previous}: {string.Join('\n', failures)}");
        }
    }

    /// <returns>Whether there is a rollout to follow.</returns>
    private async Task<bool> BeginAsync(IGivenRelease given, RolloutStore store, StoredPlan last)
    {
        if (last.Plan is not { IsBusy: true, Release: var busy })
        {
            return await new RolloutStart(store, directory, timeout).RunAsync(given, last, confirmation);
        }

        return given.IsSameAs(busy)
            ? true
            : throw new IOException($"another {busy.Words.Title} is under way: `{kind.Command}` shows it");
    }

    /// <summary>This master's store is away during its own turn.</summary>
    private async Task<(RolloutPlan? Plan, bool WasBusy)> FollowAsync(RolloutStore[] stores)
    {
        long started = Time.GetTimestamp();
        (string Text, long At) shown = ("", started);
        bool wasBusy = false;
        for (long seen = started; ; await Task.Delay(RetryDelays.UntilOthersAct))
        {
            string text = shown.Text;
            try
            {
                RolloutPlan? plan = (await ReadAsync(stores)).Read.Plan;
                if (plan is not { IsBusy: true })
                {
                    return (plan, wasBusy);
                }

                wasBusy = true;
                seen = Time.GetTimestamp();
                if (plan.Turn.Count > 0 || plan.Awaited.Count > 0)
                {
                    text = RolloutDriver.Describe(plan);
                }
            }
            catch (IOException exception) when (Time.GetElapsedTime(seen) > RolloutRules.LongestTurn(timeout))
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
