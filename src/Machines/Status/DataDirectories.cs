using Keelson.Base.Tasks;

namespace Keelson.Machines.Status;

/// <summary>Finds this machine's data directory, which advice printed on another machine cannot name.</summary>
internal static class DataDirectories
{
    /// <summary>The default of <c>keelson setup</c>.</summary>
    public const string OfServers = "/var/lib/keelson";

    private const string Unit = "/etc/systemd/system/keelson.service";
    private const string Record = "/etc/keelson/uninstalled";
    private const string Condition = "ConditionPathExists=";

    /// <summary>
    /// The given directory; else the default if it exists, the service's, or the only running process's.
    /// </summary>
    /// <param name="isRemoving">For a command that removes data: the process may be just any cluster's.</param>
    public static string Choose(string path, bool isDefault, bool isRemoving = false)
    {
        string named = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        return !isDefault || Directory.Exists(Path.Combine(named, "pki"))
            ? named
            : FindInstalled() ?? (!isRemoving && ProcessSurvey.ListDirectories() is [var only] ? only : named);
    }

    /// <summary>The service's directory; else the one that an uninstallation has kept, or the default.</summary>
    public static string FindOfService()
    {
        string[] kept = File.Exists(Record) ? File.ReadAllLines(Record) : [];
        return FindInstalled() ?? Array.Find(kept, Directory.Exists) ?? OfServers;
    }

    /// <summary>
    /// Records where the data of a service stays that is being uninstalled, unless that is the default.
    /// </summary>
    public static void Remember(string directory)
    {
        if (directory != OfServers)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Record)!);
            DurableFiles.Replace(Record, path => File.WriteAllLines(path, [directory]));
        }
    }

    /// <summary>Deletes the record of a directory that has a service again, or no data any more.</summary>
    public static void Forget(string directory)
    {
        if (File.Exists(Record) && File.ReadAllLines(Record).SequenceEqual([directory]))
        {
            File.Delete(Record);
        }
    }

    /// <summary>The directory of the service that <c>keelson install</c> made; null if there is none.</summary>
    public static string? FindInstalled() =>
        (from line in File.Exists(Unit) ? File.ReadAllLines(Unit) : []
         where line.StartsWith(Condition, StringComparison.Ordinal)
         select Path.GetDirectoryName(line[Condition.Length..].Replace("%%", "%", StringComparison.Ordinal)))
        .FirstOrDefault();
}
