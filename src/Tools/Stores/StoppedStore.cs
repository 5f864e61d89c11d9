using Keelson.Base.Identity;
using Keelson.Hosting.Stores;
using Keelson.Store;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Engine;
using Keelson.Store.Log;
using Keelson.Store.Mvcc;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Stores;

/// <summary>Examines the data directory of a store that does not run, and never changes it.</summary>
internal static class StoppedStore
{
    public static StoreOptions Options => new StoreOptions().WithinProcess().SurvivingFailure();

    /// <summary>The full path of a store, which in a machine's data directory is one level deeper.</summary>
    public static string Locate(string directory)
    {
        string full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
        string inner = Path.Combine(full, "store");
        return !IsIn(full) && Directory.Exists(inner) ? inner : full;
    }

    public static bool IsIn(string directory) => Directory.Exists(directory)
        && Directory.EnumerateFiles(directory).Select(static path => Path.GetFileName(path)).Any(static name =>
            RootSlots.IsFileName(name) || LogSegmentName.TryParse(name, out _) || name == LogLink.InData);

    /// <summary>Writes a snapshot in etcd's format, and returns its revision.</summary>
    public static async Task<Revision> SaveAsync(string directory, string file, CancellationToken stop)
    {
        await using KeyValueStore store = OpenStore(directory);
        await WarnOfTailAsync(directory, store.Revision);
        return await SnapshotDownload.SaveAsync(file, output => store.SnapshotAsync(output, stop).AsTask(), stop);
    }

    public static async Task<int> HashAsync(string directory, Revision revision)
    {
        await using KeyValueStore store = OpenStore(directory);
        HistoryHash hash = await store.HashAsync(revision);
        await WarnOfTailAsync(directory, hash.HashRevision);
        await Console.Out.WriteLineAsync(
            $"{hash.Hash}, revision {hash.HashRevision}, compact revision {hash.CompactRevision}");
        return ExitCode.Success;
    }

    public static async Task<int> VerifyAsync(string directory)
    {
        using IOwnedDisk disk = OpenDirectory(directory);
        IReadOnlyList<string> damages = StoreVerification.Run(disk, Console.Out.WriteLine);
        foreach (string damage in damages)
        {
            await Console.Error.WriteLineAsync($"DAMAGE {damage}");
        }

        await Console.Out.WriteLineAsync(damages.Count == 0 ? "sound" : $"{damages.Count} damages");
        return damages.Count == 0 ? ExitCode.Success : ExitCode.Failure;
    }

    public static async Task<int> InspectAsync(string directory)
    {
        using IOwnedDisk disk = OpenDirectory(directory);
        foreach (string line in StoreInspection.Describe(disk))
        {
            await Console.Out.WriteLineAsync(line);
        }

        return ExitCode.Success;
    }

    /// <summary>A wrong directory must not pass as an empty, and therefore healthy, store.</summary>
    /// <exception cref="IOException">The directory does not exist, or no store is in it.</exception>
    public static void RequireStore(string directory)
    {
        if (File.Exists(directory))
        {
            throw new IOException(
                $"{directory} is a file: expected a store's data directory; a backup is checked by "
                + "`keelson store snapshot status`");
        }

        if (!Directory.Exists(directory))
        {
            throw new IOException($"{directory} does not exist");
        }

        if (!IsIn(directory))
        {
            throw new IOException($"there is no store in {directory}: expected files log-* or root-*");
        }
    }

    /// <inheritdoc cref="RequireStore"/>
    private static IOwnedDisk OpenDirectory(string directory)
    {
        RequireStore(directory);
        return ReadOnlyStore.OpenDisk(directory);
    }

    /// <summary>Changes that are only in the log are included.</summary>
    private static KeyValueStore OpenStore(string directory)
    {
        RequireStore(directory);
        return KeyValueStore.OpenReadOnly(directory, Options);
    }

    /// <summary>Only a checkpoint proves that a member's entries were committed.</summary>
    public static async Task WarnOfTailAsync(string directory, Revision shown)
    {
        using IOwnedDisk disk = OpenDirectory(directory);
        Revision proven = (RootSlots.Read(disk) is [var root, ..] ? root.State : StoreState.Empty).Revision;
        if (shown > proven && ReadOnlyStore.IsOfCluster(directory, Options))
        {
            await Console.Error.WriteLineAsync(
                $"the revisions after {proven} come from the log: the cluster may not have committed the last of them");
        }
    }
}
