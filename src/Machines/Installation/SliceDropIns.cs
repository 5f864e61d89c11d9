namespace Keelson.Machines.Installation;

/// <summary>
/// Takes the default dependencies from the slices of pods. With them, a shutdown stops all containers at once, while
/// the agent is still ending them in order (systemd.slice(5)). A property of the transient unit comes too late: systemd
/// has loaded the slice by then, and keeps its dependencies.
/// </summary>
/// <param name="units">The directory for units that last until a reboot.</param>
internal sealed class SliceDropIns(string units)
{
    private readonly Lock _lock = new();

    /// <summary>Covers the outermost slice around this one, and all in it that systemd has yet to load.</summary>
    public void WriteFor(string slice)
    {
        lock (_lock)
        {
            foreach (string file in FilesOf(slice).Where(static file => !File.Exists(file)))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                File.WriteAllText(file, "[Unit]\nDefaultDependencies=no\n");
            }
        }
    }

    public void RemoveIfRoot(string slice)
    {
        if (!slice.Contains('-', StringComparison.Ordinal))
        {
            FilesOf(slice).Where(File.Exists).ToList().ForEach(File.Delete);
        }
    }

    /// <summary>A name that ends in a dash stands for all that begin with it (systemd.unit(5)).</summary>
    private string[] FilesOf(string slice)
    {
        string root = Path.GetFileNameWithoutExtension(slice).Split('-')[0];
        return [$"{units}/{root}.slice.d/keelson.conf", $"{units}/{root}-.slice.d/keelson.conf"];
    }
}
