using Keelson.Rpc.Certificates;

namespace Keelson.Tools.Units;

/// <summary>Where systemd reads units. Only the units of <c>keelson install</c> are replaced or removed.</summary>
internal sealed class UnitFolder(string folder)
{
    public const string Default = "/etc/systemd/system";

    public string PathOf(string role) => Path.Combine(folder, $"{UnitPlan.NameOf(role)}.service");

    /// <summary>Finds out before anything is changed whether the unit can be written.</summary>
    /// <exception cref="IOException">The unit cannot be written.</exception>
    public void RequireWritable(string role)
    {
        if (!Directory.Exists(folder))
        {
            throw new IOException($"{folder} does not exist: without systemd, --print shows what to run");
        }

        RequireOwn(role);
        try
        {
            string probe = PathOf(role) + PrivateFiles.UnfinishedSuffix;
            File.Create(probe, bufferSize: 1, FileOptions.DeleteOnClose).Dispose();
        }
        catch (UnauthorizedAccessException exception)
        {
            throw new IOException($"this user may not write to {folder}: use sudo, or --print", exception);
        }
    }

    public void Write(string role, string text)
    {
        PrivateFiles.Write(PathOf(role), text);
        // systemd shows a unit to all users anyway, and warns about a file that is not world-readable.
        File.SetUnixFileMode(
            PathOf(role),
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
    }

    /// <summary>Removes a unit, and the link that <c>systemctl enable</c> made.</summary>
    /// <exception cref="IOException">There is no such unit.</exception>
    public void Remove(string role)
    {
        string path = PathOf(role);
        if (!File.Exists(path))
        {
            throw new IOException($"{path} does not exist: nothing is installed for `keelson {role}`");
        }

        RequireWritable(role);
        string wanted = Path.Combine(folder, "multi-user.target.wants");
        if (Directory.Exists(wanted))
        {
            File.Delete(Path.Combine(wanted, Path.GetFileName(path)));
        }

        File.Delete(path);
    }

    private void RequireOwn(string role)
    {
        string path = PathOf(role);
        if (File.Exists(path) && File.ReadLines(path).FirstOrDefault() != UnitFile.Mark)
        {
            throw new IOException(
                $"{path} was not written by `keelson install`, and stays as it is: move it away first");
        }
    }
}
