using Keelson.StoreServer.Repairs;

namespace Keelson.Machines.Status;

/// <summary>Diagnoses the disk of this master's store: damage, repairs, scrubs and slowness.</summary>
internal static class DiskDiagnosis
{
    private const string Topic = "store disk";
    private const string Examine = "examine the disk, and the kernel's log";

    /// <summary>Scrubs are daily, and one of a large store takes hours.</summary>
    private static readonly TimeSpan ScrubAgeMax = TimeSpan.FromDays(3);

    public static IEnumerable<Finding> Of(StoreFacts store, MachineFacts facts)
    {
        if (OfData(facts.Disk, facts.Now, isAlone: store.Members.Count <= 1) is { } data)
        {
            yield return data.About(facts.OwnName);
        }

        if (store.NamesWith("disk:STALLED") is [_, ..] stalled)
        {
            yield return Finding.Error(
                Topic, $"does not respond on {Finding.List(stalled)}", $"{Examine}; the store resumes by itself")
                .About(stalled);
        }

        if (store.NamesWith("disk:SLOW") is [_, ..] slow)
        {
            yield return Finding.Warn(
                Topic, $"writes are slow on {Finding.List(slow)}", "find what else uses the disk, or use a faster one")
                .About(slow);
        }
    }

    /// <summary>The machine's own losses are named whatever its store does.</summary>
    public static IEnumerable<Finding> OfLosses(MachineFacts facts)
    {
        const string Lost = "lost writes";
        foreach (WriteLoss loss in facts.Disk.Losses)
        {
            yield return Finding.Error(Lost, loss.Summary, loss.Advise(hasObjects: true));
        }

        string[] others = facts is { Machine: { } machine, Store: { } store }
            ? [.. store.NamesWith("writes:LOST").Except([machine.Name])]
            : [];
        if (others.Length > 0)
        {
            yield return Finding.Error(
                Lost,
                $"the cluster may have lost writes that are kept on {Finding.List(others)}",
                "`keelson status` there names the folder, and what to do");
        }
    }

    /// <summary>Null if nothing is known yet.</summary>
    public static Finding? OfData(DiskNotes disk, DateTimeOffset now, bool isAlone)
    {
        if (disk.Retirement is { } cause)
        {
            return Finding.Error(
                Topic,
                $"this master refuses to join after too many repairs in a day: {cause}",
                "replace this disk; with an empty folder \"store\" the master returns by itself");
        }

        if (disk.Damage is { } damage)
        {
            return Finding.Error(Topic, damage, isAlone
                ? "copy the backups to another disk, and restore one"
                : "the other masters repair it, if they run; check again");
        }

        if (disk.RecentRepairs is [.., var last] recent)
        {
            return Finding.Warn(
                Topic, $"{Finding.Count(recent.Count, "repair")} in the last day; the latest: {last}", Examine);
        }

        if (now - disk.Scrubbed is not { } age)
        {
            return null;
        }

        string text = $"all files were read and found intact {TaskDiagnosis.AgeOf(age.Duration())} ago";
        return age < ScrubAgeMax ? Finding.Ok(Topic, text) : Finding.Warn(Topic, text, "keep the master running");
    }
}
