using Keelson.Machines.Backups;
using Keelson.Store;

namespace Keelson.Tools.Backups;

/// <summary>A snapshot from standard input, which is the only way into a pod without a shell.</summary>
internal static class PipedSnapshot
{
    public const string Argument = "-";

    /// <summary>A restore seeks in its file, so it gets a copy that lasts until it has ended.</summary>
    /// <param name="directory">The data directory. The copy is beside it if possible, since /tmp is small.</param>
    public static async Task<RestoreResult> RestoreAsync(
        string directory, Func<string, ValueTask<RestoreResult>> restore, CancellationToken stop)
    {
        string target = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        // A directory that exists may be a volume, beside which nothing can be written.
        string folder = Directory.Exists(target) ? Path.GetTempPath() : Path.GetDirectoryName(target)!;
        string file = Path.Combine(Directory.CreateDirectory(folder).FullName, $"snapshot-{Guid.NewGuid():N}.part");
        FileStream copy = BackupArchive.Create(file);
        try
        {
            await using (copy)
            {
                // A read of standard input cannot be canceled.
                await Console.OpenStandardInput().CopyToAsync(copy, stop).WaitAsync(stop);
            }

            return await restore(file);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
