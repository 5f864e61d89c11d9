using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Machines.Plans;

/// <summary>
/// Takes a rollout from step to step by <see cref="RolloutRules"/>. Every master does, and the store lets one write
/// each step, so a rollout depends neither on its command nor on a single master.
/// </summary>
internal sealed class RolloutDriver(RolloutStore store, string directory, HostContext context)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Absent machines may stay away for weeks.</summary>
    private static readonly TimeSpan LatePeriod = TimeSpan.FromSeconds(10);

    private readonly Troubles _troubles = new(directory, context.Warnings.WriteLine);
    private (Revision Version, long Since) _seen;
    private bool _wasActive;

    private string Topic => store.Kind.Path;

    public static string Describe(RolloutPlan plan)
    {
        if (plan is { Turn.Count: 0, Awaited.Count: 0, Pending.Count: 0 })
        {
            return "no machine is left";
        }

        string verb = plan.Stage == RolloutStage.Upgrading ? plan.Release.Words.Turn : "taking back";
        string step = plan switch
        {
            { Turn.Count: > 0 } => $"{verb} {Finding.List(plan.Turn)}",
            { Awaited.Count: > 0 } => $"waiting for {Finding.List(plan.Awaited)}",
            { IsLate: true } => $"waiting for the return of {Finding.List(plan.Pending)}",
            _ => "choosing the next machine",
        };
        return $"{step}; {Finding.Count(plan.Pending.Count, "machine")} left";
    }

    public async Task RunAsync(CancellationToken stop)
    {
        // The master's start does not wait for this.
        await Task.Yield();
        while (true)
        {
            try
            {
                await StepAsync(await store.ReadAsync(stop), stop);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // A store or a disk that fails is reported elsewhere.
                await Task.Delay(RetryDelays.AfterFailure, context.Time, stop);
            }
        }
    }

    private async Task StepAsync(StoredPlan read, CancellationToken stop)
    {
        if (read.Plan is not { IsActive: true } plan)
        {
            await RestAsync(read, stop);
            return;
        }

        long started = context.Time.GetTimestamp();
        _wasActive = true;
        if (_seen.Version != read.Version)
        {
            _seen = (read.Version, started);
            Report(plan);
        }

        MachineFacts facts = await SurveyAsync(read, name => !plan.IsLate || plan.Pending.Contains(name), stop);
        RolloutPlan next = new RolloutRules(plan, facts, context.Time.GetElapsedTime(_seen.Since, started)).Next();
        if (!ReferenceEquals(next, plan))
        {
            await store.ReplaceAsync(read, next, stop);
            return;
        }

        // A survey of thousands of nodes must not be all that a master does.
        TimeSpan pause = plan.IsBusy ? RetryDelays.AfterFailure : LatePeriod;
        await Task.Delay(pause + context.Time.GetElapsedTime(started), context.Time, stop);
    }

    private async Task RestAsync(StoredPlan read, CancellationToken stop)
    {
        if (_wasActive)
        {
            // The machines learn of the end, and delete their files.
            _troubles.Clear(Topic);
            await SurveyAsync(read, static _ => true, stop);
            _wasActive = false;
        }

        await store.WaitForChangeAsync(read, stop);
        await Task.Delay(RetryDelays.UntilReady, context.Time, stop);
    }

    private Task<MachineFacts> SurveyAsync(StoredPlan read, Func<string, bool> asksNode, CancellationToken stop)
    {
        var survey = new MachineSurvey(directory, SurveyTimeout, context.Time)
        {
            IsInside = true,
            ReportPath = read.NoticePath,
            AsksNode = asksNode,
        };
        return survey.RunAsync().WaitAsync(stop);
    }

    private void Report(RolloutPlan plan)
    {
        string state = plan.Stage == RolloutStage.Upgrading ? "is under way" : $"is being undone ({plan.Failure})";
        _troubles.Report(Topic, new Trouble(
            Topic,
            $"the {plan.Release.Words.Title} {state}: {Describe(plan)}",
            "it goes on by itself; start a machine that it waits for, or let that leave"));
    }
}
