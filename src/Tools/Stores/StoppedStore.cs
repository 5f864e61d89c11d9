using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Disk;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Stores;

/// <summary>Examines the data directory of a store that does not run, and prints the result.</summary>
internal static class StoppedStore
{
    private static readonly string[] StoreFiles = ["log-*", "root-*"];

    /// <summary>Opens the store as the server does, so changes that are only in the log are included.</summary>
    public static async Task<int> HashAsync(string directory, Revision revision)
    {
        RequireStore(directory);
        await using var store = KeyValueStore.Open(directory, new StoreOptions().WithinProcess().SurvivingFailure());
        HistoryHash hash = await store.HashAsync(revision);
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

    /// <inheritdoc cref="RequireStore"/>
    private static IOwnedDisk OpenDirectory(string directory)
    {
        RequireStore(directory);
        return LogDirectory.Open(directory);
    }

    /// <summary>A wrong directory must not pass as an empty, and therefore healthy, store.</summary>
    /// <exception cref="IOException">The directory does not exist, or no store is in it.</exception>
    private static void RequireStore(string directory)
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

        if (!StoreFiles.Append(LogLink.InData).Any(pattern => Directory.EnumerateFiles(directory, pattern).Any()))
        {
            throw new IOException(
                $"there is no store in {directory}: expected files {string.Join(" or ", StoreFiles)}");
        }
    }
}
