using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Verdicts;

/// <summary>Says whether a claim without a volume is a problem. Many wait for a pod on purpose.</summary>
internal static class ClaimVerdicts
{
    public static Verdict Judge(KnownObjects known, ObjectRow row, ClaimDetails claim)
    {
        if (row.State.Status != "Pending")
        {
            return row.State;
        }

        string? warning = known.LastWarningOf(row);
        string? mode = known.Find(ObjectRow.IdOf("StorageClass", "", claim.ClassName))?.State.Status;
        bool seesClasses = known.Facts.CanSee("StorageClass");
        // Without the right to read classes, any of them might wait.
        bool mayWait = seesClasses ? mode == "WaitForFirstConsumer" : claim.ClassName.Length > 0 && warning is null;
        DateTimeOffset? since = row.Created;
        if (mayWait && claim.Volume.Length == 0)
        {
            // A pod that waits for something else has not asked for its volumes yet.
            ObjectRow? asker = known.In(row.Namespace)
                .Where(pod => pod.Pod?.Claims.Contains(row.Name) == true && pod.State.Health != Health.Idle
                    && (claim.HasNode || IsAboutVolumes(pod.State.Why ?? "")))
                .MinBy(static pod => pod.Created);
            if (asker is null)
            {
                return new(Health.Idle, "Waiting for a pod", "It gets its volume when a pod needs it.");
            }

            since = new[] { asker.Created, since }.Max();
        }

        return known.IsRecent(since)
            ? row.State
            : new(Health.Bad, "Unbound", warning ?? Explain(claim, mode is not null || !seesClasses), since);
    }

    private static bool IsAboutVolumes(string why) => why.Contains("volume", StringComparison.OrdinalIgnoreCase)
        || why.Contains("storage", StringComparison.OrdinalIgnoreCase);

    private static string Explain(ClaimDetails claim, bool mayHaveClass) => claim switch
    {
        { Volume.Length: > 0 } => $"The volume {claim.Volume} is missing, or not free for it.",
        { ClassName: "" } => "No volume fits it, and it has no StorageClass that could make one.",
        _ when mayHaveClass => $"No volume fits it, and the StorageClass {claim.ClassName} has not made one.",
        _ => $"No volume fits it, and there is no StorageClass {claim.ClassName}.",
    };
}
