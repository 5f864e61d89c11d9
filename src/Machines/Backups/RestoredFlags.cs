using Keelson.Hosting.Flags;

namespace Keelson.Machines.Backups;

/// <summary>The cluster's flags come back as the backup has them, unless the command or its file gives them.</summary>
/// <param name="saved">Those of the backup.</param>
/// <param name="isGiven">Whether the command or its configuration file has a flag.</param>
internal sealed class RestoredFlags(SharedFlags shared, FlagSet saved, Predicate<string> isGiven)
{
    /// <summary>It names no values, which may be secret.</summary>
    /// <param name="present">The cluster's flags before the restore.</param>
    /// <returns>Empty if none changes.</returns>
    public string DescribeChanges(FlagSet present)
    {
        string[] changed =
        [
            .. present.Concat(saved).Select(static flag => flag.Name).Distinct()
                .Where(name => IsDecided(name) && !present.ValuesOf(name).SequenceEqual(saved.ValuesOf(name))),
        ];
        (string What, string[] Names)[] groups =
        [
            ("no longer", Array.FindAll(changed, name => !saved.Has(name))),
            ("again", Array.FindAll(changed, name => !present.Has(name))),
            ("with earlier values", Array.FindAll(changed, name => saved.Has(name) && present.Has(name))),
        ];
        return string.Join(
            "; ",
            from each in groups where each.Names.Length > 0 select $"{each.What} {string.Join(", ", each.Names)}");
    }

    /// <exception cref="IOException">The restored master would not start without a file.</exception>
    public void RequireFiles()
    {
        foreach (GivenFlag flag in saved.Where(flag => IsDecided(flag.Name)))
        {
            if (shared.Find(flag.Name) is { NeedsLocalFile: true } && flag.Value is [_, ..] path && !File.Exists(path))
            {
                throw new IOException(
                    $"the backup's cluster runs with {flag.Name}, and this machine lacks {path}, so nothing was "
                    + "changed: put that file there, or give this command the flag with another");
            }
        }
    }

    private bool IsDecided(string name) => RestorePlan.Keeps(shared, name) && !isGiven(name);
}
