using Keelson.Base;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Hosting;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Machines.Plans;

/// <summary>
/// Takes a rollout from step to step by <see cref="RolloutJudge"/>. Every master does, and the store lets one write
/// each step, so a rollout depends neither on its command nor on a single master.
/// </summary>
internal sealed class RolloutDriver(RolloutStore store, string directory, HostContext context)
{
    /// <summary>Between turns, a master spends at most this share of its time on asking the machines.</summary>
    private const int LateShareDivisor = 10;

    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Absent machines may stay away for weeks.</summary>
    private static readonly TimeSpan LatePeriod = TimeSpan.FromSeconds(10);

    private readonly Troubles _troubles = new(directory, context.Warnings.WriteLine);
    private (Revision Version, long Since, RolloutJudge Judge)? _seen;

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

    /// <summary>The nodes whose reports the rules need.</summary>
    public static Func<string, bool> ChooseNodes(RolloutPlan plan) => plan is { IsLate: true, IsWatched: false }
        ? plan.Pending.Concat(plan.Latecomers ?? []).ToHashSet().Contains
        : static _ => true;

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
        if (_seen is not { } seen || seen.Version != read.Version)
        {
            _seen = seen = (read.Version, started, new RolloutJudge(plan, nodes => ExamineAsync(nodes, stop)));
            Report(plan);
        }

        MachineFacts facts = await SurveyAsync(read, ChooseNodes(plan), stop);
        TimeSpan took = context.Time.GetElapsedTime(started);
        if (await seen.Judge.NextAsync(facts, context.Time.GetElapsedTime(seen.Since, started)) is { } next)
        {
            await store.ReplaceAsync(read, next, stop);
            return;
        }

        // A survey of thousands of nodes must not be all that a master does.
        TimeSpan pause = plan.IsBusy ? RetryDelays.AfterFailure + took : LatePeriod + (took * LateShareDivisor);
        await PauseAsync(read, pause, stop);
    }

    /// <summary>A cancellation must not wait for the end of a long pause.</summary>
    private async Task PauseAsync(StoredPlan read, TimeSpan pause, CancellationToken stop)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        Task[] waits = [Task.Delay(pause, context.Time, ended.Token), AwaitChangeAsync(read, ended.Token)];
        await Task.WhenAny(waits);
        await ended.CancelAsync();
        await Task.WhenAll(waits).IgnoreCancellation();
        stop.ThrowIfCancellationRequested();
    }

    private async Task AwaitChangeAsync(StoredPlan read, CancellationToken stop)
    {
        // A watch that keeps ending must not make the driver spin.
        await Task.Delay(RetryDelays.AfterFailure, context.Time, stop);
        await store.WaitForChangeAsync(read, stop);
    }

    private async Task RestAsync(StoredPlan read, CancellationToken stop)
    {
        if (_seen is not null)
        {
            // The machines learn of the end, and delete their files.
            _troubles.Clear(Topic);
            await SurveyAsync(read, static _ => true, stop);
            _seen = null;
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
            AsksDownNode = name => read.Plan?.Turn.Contains(name) == true,
        };
        return survey.RunAsync().WaitAsync(stop);
    }

    private async Task<Examination> ExamineAsync(IReadOnlySet<string> nodes, CancellationToken stop)
    {
        var survey = new MachineSurvey(directory, SurveyTimeout, context.Time)
        {
            IsInside = true,
            Checks = true,
            AsksNode = nodes.Contains,
            AsksDownNode = nodes.Contains,
        };
        MachineFacts facts = await survey.RunAsync().WaitAsync(stop);
        return Examination.Of(facts, MachineDiagnosis.Of(facts));
    }

    /// <summary>The watch is no trouble, since nobody has to act.</summary>
    private void Report(RolloutPlan plan)
    {
        string state = plan.Stage == RolloutStage.Upgrading ? "is under way" : $"is being undone ({plan.Failure})";
        var trouble = new Trouble(
            Topic,
            $"the {plan.Release.Words.Title} {state}: {Describe(plan)}",
            "it continues by itself; start a machine that it waits for, or let that leave");
        _troubles.Set(Topic, plan is { HasArrived: true, Pending.Count: 0 } ? null : trouble);
    }
}
