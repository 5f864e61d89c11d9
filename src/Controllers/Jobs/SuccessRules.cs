using Keelson.Objects.BatchV1;

namespace Keelson.Controllers.Jobs;

/// <summary>
/// Whether some indexes of a job are enough (kubernetes, pkg/controller/job/success_policy.go).
/// </summary>
internal static class SuccessRules
{
    /// <summary>The index of the first rule that is met; -1 if there is none.</summary>
    /// <param name="job">An indexed job.</param>
    public static int Match(Job job, SortedSet<int> completed) =>
        job.Spec.SuccessPolicy?.Rules?.FindIndex(rule => IsMet(rule, completed, job.Spec.Completions ?? 0)) ?? -1;

    private static bool IsMet(SuccessPolicyRule rule, SortedSet<int> completed, int count)
    {
        if (rule.SucceededIndexes is not { } text)
        {
            return completed.Count >= rule.SucceededCount;
        }

        SortedSet<int> wanted = CompletionIndexes.Read(text, count);
        return wanted.Count(completed.Contains) >= (rule.SucceededCount ?? wanted.Count);
    }
}
