using Keelson.Hosting.Local.Life;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Tools.Rollouts;

/// <summary>Says how a rollout has ended. It asks the machines, since the plan may be out of date.</summary>
internal sealed class RolloutEnd(RolloutPlan plan, string directory)
{
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>After the last restart, a lease or an election may take this long.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    private static TimeProvider Time => TimeProvider.System;

    private RolloutWords Words => plan.Release.Words;

    /// <exception cref="IOException">Not every machine that can be reached has the release and works.</exception>
    public async Task ReportAsync()
    {
        if (!plan.HasArrived)
        {
            throw new IOException(
                $"the {Words.Title} has failed: {Print(plan.Failure)}\n{DescribeReturn()}{Words.WayBack}");
        }

        (MachineFacts facts, Defect[] problems) = await ExamineAsync(
            facts => new RolloutOutcome(plan, facts).Stragglers.Any() && plan.IsActive);
        var outcome = new RolloutOutcome(plan, facts);
        string[] stragglers = [.. outcome.Stragglers];
        string[] failures =
        [
            .. outcome.Failures.Union(plan.Failure.Length > 0 ? [plan.Failure] : []),
            .. stragglers is [] ? (string[])[] : [$"{Finding.List(stragglers)}: no turn yet; repeat the command"],
            .. plan.Release.IsProgram ? outcome.Omissions : [],
        ];
        if (failures.Length > 0)
        {
            throw new IOException(
                $"the {Words.Title} has not reached every machine:\n{Print(string.Join('\n', failures))}");
        }

        string[] away =
            [.. plan.Pending.Intersect(from each in facts.Machines where each.Report is null select each.Name)];
        string fate = away is [] ? "" : $" {Finding.List(away)} will follow after coming back.";
        await Console.Out.WriteLineAsync(Words.Done + fate);
        IEnumerable<string> notes =
        [
            .. outcome.Omissions.Select(static text => $"  {Finding.Printable(text)}"),
            .. MachineDiagnosis.Of(facts).Where(static finding => finding.Severity == FindingSeverity.Unchecked)
                .Concat(ClusterDiagnosis.OfEncryption(facts)).Select(static finding => $"{finding}"),
            .. plan.IsWatched ? [Words.Watch] : (string[])[],
        ];
        foreach (string note in notes)
        {
            await Console.Out.WriteLineAsync(note);
        }

        RequireNone(problems);
    }

    /// <summary>For an operator who has asked for the way back.</summary>
    /// <exception cref="IOException">Not every machine that can be reached is back and works.</exception>
    public async Task ReportReturnAsync()
    {
        string[] Kept(MachineFacts facts) =>
        [
            .. from machine in facts.Machines
               where RolloutRules.ProgressOf(machine, plan.Release)?.Phase
                   is RolloutPhase.Trying or RolloutPhase.Upgraded or RolloutPhase.Returning
               select machine.Name,
        ];
        (MachineFacts facts, Defect[] problems) = await ExamineAsync(each => Kept(each).Length > 0);
        if (Kept(facts) is [_, ..] kept)
        {
            throw new IOException($"the {Words.Title} is withdrawn, but {Finding.List(kept)} has not gone back yet");
        }

        await Console.Out.WriteLineAsync($"The {Words.Title} is withdrawn. {DescribeReturn()}");
        RequireNone(problems);
    }

    private static string Print(string text) => string.Join('\n', text.Split('\n').Select(Finding.Printable));

    private string DescribeReturn() => $"The machines run their {Words.Previous}."
        + (plan.Pending.Count == 0 ? "" : $" {Finding.List(plan.Pending)} will follow after coming back.");

    private void RequireNone(Defect[] problems)
    {
        if (problems.Length > 0)
        {
            bool wereKnown = Array.TrueForAll(problems, problem => plan.Known?.Contains(problem.Key) == true);
            throw new IOException(
                $"not everything works{(wereKnown ? $", as was so before the {Words.Title}" : "")}:\n"
                + Print(Defect.Describe(problems)));
        }
    }

    /// <param name="isChanging">Whether a machine is about to change, so that another look is worth the wait.</param>
    private async Task<(MachineFacts Facts, Defect[] Problems)> ExamineAsync(Func<MachineFacts, bool> isChanging)
    {
        for (long started = Time.GetTimestamp(); ; await Task.Delay(Pause))
        {
            MachineFacts facts = await new MachineSurvey(directory, SurveyTimeout, Time) { Checks = true }.RunAsync();

            // A machine that does not respond cannot be reached, whatever the cluster still thinks of it.
            Defect[] problems =
            [
                .. Examination.Of(facts, MachineDiagnosis.Of(facts)).Problems
                    .Where(static problem => !Defect.IsAbsence(problem.Key)),
            ];
            bool mayPass = isChanging(facts) || problems.Any(problem => plan.Known?.Contains(problem.Key) != true);
            if (!mayPass || Time.GetElapsedTime(started) > Patience)
            {
                return (facts, problems);
            }
        }
    }
}
