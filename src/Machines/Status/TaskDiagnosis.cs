using Keelson.Hosting.Local;
using Keelson.Hosting.Manifests;

namespace Keelson.Machines.Status;

/// <summary>Diagnoses background work: its troubles, a node's images, a master's keys, manifests and backups.</summary>
internal static class TaskDiagnosis
{
    private const int ErrorsShownMax = 5;
    private const int ErrorLengthMax = 500;

    private static readonly Finding Rotating = Finding.Warn(
        "keys",
        "a rotation is under way, and old and new keys both work",
        "unless it still runs, repeat its command: `keelson rotate cas` or `keelson rotate secrets-key`");

    public static IEnumerable<Finding> Of(MachineFacts facts) =>
    [
        .. facts.ImageErrors.Take(ErrorsShownMax)
            .Select(static error => Finding.Warn("images", error, "correct that, and restart this machine's service")),
        .. from trouble in facts.Troubles
           where facts.Runs
           select Finding.Warn(trouble.Topic, trouble.Text, trouble.Advice),
        .. facts.IsRotating ? [Rotating] : (Finding[])[],
        .. OfManifests(facts),
        .. facts.Backups is { } backups ? [OfBackups(backups, facts.Now)] : (Finding[])[],
        .. facts.ContinuousBackup is { } lag ? [lag.Diagnose()] : (Finding[])[],
    ];

    private static IEnumerable<Finding> OfManifests(MachineFacts facts)
    {
        const string Topic = "manifests";
        ManifestResult[] failed = [.. facts.Manifests.Where(static result => result.Error.Length > 0)];
        if (facts.Manifests.Count > 0)
        {
            int applied = facts.Manifests.Count - failed.Length;
            yield return Finding.Ok(Topic, $"{applied} of {Finding.Count(facts.Manifests.Count, "file")} applied");
        }

        foreach (ManifestResult result in failed.Take(ErrorsShownMax))
        {
            yield return Finding.Warn(
                Topic,
                result.Error.Length > ErrorLengthMax ? $"{result.Error[..ErrorLengthMax]}…" : result.Error,
                $"correct {result.File}, or add what it needs; it is then applied by itself");
        }

        if (failed.Length > ErrorsShownMax)
        {
            yield return Finding.Warn(
                Topic,
                $"not applied either: {Finding.List(failed[ErrorsShownMax..].Select(static result => result.File))}",
                $"{HintFile.Applied.PathIn(facts.Directory)} has the error of each file");
        }
    }

    private static Finding OfBackups(BackupFacts backups, DateTimeOffset now)
    {
        const string Topic = "backups";
        string last = backups.Last is { } time
            ? $"the last is {AgeOf(now - time)} old, in {backups.Folder}; volumes are not in it"
            : $"none yet in {backups.Folder}";
        return backups.Error.Length > 0
            ? Finding.Warn(
                Topic, $"failed: {backups.Error}; {last}", "fix that, or change the --backup flags; it is tried again")
            : Finding.Ok(Topic, backups.Last is null ? $"{last}; the first follows a start within minutes" : last);
    }

    public static string AgeOf(TimeSpan age) => age.TotalHours < 2 ? Finding.Count((int)age.TotalMinutes, "minute")
        : age.TotalDays < 2 ? Finding.Count((int)age.TotalHours, "hour")
        : Finding.Count((int)age.TotalDays, "day");
}
