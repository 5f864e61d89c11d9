using System.Text.Json;
using Keelson.Base;
using Keelson.Base.Tasks;
using Keelson.Hosting.Local;
using Keelson.Machines.Plans;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Upgrades;

/// <summary>
/// The files of a machine's upgrade. They are not in its data directory, which may be mounted without the right to run
/// programs, and which a restore replaces.
/// </summary>
internal static class UpgradeFolder
{
    public const string Root = "/var/lib/keelson-upgrade";

    /// <summary>Enough for the state, and for the previous program to start.</summary>
    public const long ReserveBytes = 32 << 20;

    private const int PieceBytes = 2 << 20;
    private const string LockFile = "state.lock";
    private const string TrialFile = "given";

    public static string Next => Path.Combine(Files, "next");

    /// <summary>The program from before the latest upgrade. It stays afterwards.</summary>
    public static string Previous => Path.Combine(Root, "previous");

    public static string PreviousPackage => Path.Combine(Files, "previous.deb");

    /// <summary>Where <see cref="PreviousPackage"/> stays after the upgrade, for a rollback.</summary>
    public static string KeptPackage => Path.Combine(Root, "previous.deb");

    /// <summary>The variables by which the guard finds the service's HTTP proxy.</summary>
    public static string Proxy => Path.Combine(Files, "proxy");

    /// <summary>What is needed only until the upgrade has ended.</summary>
    public static string Files => Path.Combine(Root, "files");

    public static string StatePath => Path.Combine(Root, "state.json");

    private static string Reserve => Path.Combine(Files, "reserve");

    /// <summary>A copy of the previous program on its own file system, so that going back needs no room.</summary>
    public static string SpareOf(string program) =>
        Path.Combine(Path.GetDirectoryName(program)!, $".{Path.GetFileName(program)}.previous");

    /// <summary>Holds room that the new program cannot take.</summary>
    public static void CreateReserve(long bytes)
    {
        using var file = File.OpenHandle(Reserve, FileMode.Create, FileAccess.Write, preallocationSize: bytes);
        RandomAccess.SetLength(file, bytes);
    }

    /// <summary>Frees room for the state. The rest stays, because a program that fills the disk still runs.</summary>
    public static void ShrinkReserve()
    {
        const int StepBytes = 256 << 10;
        using var file = File.OpenHandle(Reserve, FileMode.Open, FileAccess.Write);
        RandomAccess.SetLength(file, Math.Max(0, RandomAccess.GetLength(file) - StepBytes));
    }

    public static void ReleaseReserve() => DeleteFile(Reserve);

    /// <summary>Deletes what only a guard needs.</summary>
    public static void EndGuard(string program)
    {
        DeleteFile(SpareOf(program));
        ReleaseReserve();
        if (File.Exists(PreviousPackage))
        {
            DurableFiles.Rename(PreviousPackage, KeptPackage);
        }
    }

    /// <exception cref="IOException">The text is no hash.</exception>
    public static string PathOf(string hash) =>
        ReleaseFile.IsHash(hash) ? Path.Combine(Files, hash) : throw new IOException($"\"{hash}\" is no SHA-256");

    public static void Create()
    {
        PrivateFiles.CreateDirectory(Root);
        PrivateFiles.CreateDirectory(Files);
        DurableFiles.SyncName(Root);
    }

    /// <summary>Where the command unpacks a program to ask for its version.</summary>
    public static string CreateTrialPath()
    {
        PrivateFiles.CreateDirectory(Root);
        RequireRunnable(Root);
        return Path.Combine(Root, TrialFile);
    }

    /// <summary>The new program is tried from here, and the previous one guards the upgrade from here.</summary>
    /// <exception cref="IOException">The folder's mount forbids that.</exception>
    public static void RequireRunnable(string folder)
    {
        if (NativeFiles.ForbidsPrograms(folder))
        {
            throw new IOException(
                $"an upgrade runs programs from {folder}, which is mounted noexec: allow that with "
                + $"`mount --bind {folder} {folder} && mount -o remount,bind,exec {folder}`, and repeat the upgrade");
        }
    }

    /// <summary>Null if there is none, or it is damaged: the next upgrade then checks the machine anew.</summary>
    public static UpgradeState? ReadState()
    {
        try
        {
            return File.Exists(StatePath)
                ? JsonSerializer.Deserialize(File.ReadAllBytes(StatePath), RolloutJson.Default.UpgradeState)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary><see cref="UpgradeRules.MayGoBack"/> for this machine.</summary>
    public static bool MayGoBack()
    {
        try
        {
            return UpgradeRules.MayGoBack(ReadState(), hasFiles: Directory.Exists(Files));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return UpgradeRules.MayGoBack(state: null, hasFiles: Directory.Exists(Files));
        }
    }

    /// <summary>The service and the guard both change the state, so each change sees the latest.</summary>
    /// <exception cref="IOException">The disk is full, for example.</exception>
    public static async Task<UpgradeState?> ChangeAsync(Func<UpgradeState?, UpgradeState?> change, TimeProvider time)
    {
        while (true)
        {
            await using FileStream? held = MachineDirectory.TryHold(Root, LockFile);
            if (held is null)
            {
                await Task.Delay(RetryDelays.UntilReady, time);
                continue;
            }

            UpgradeState? next = change(ReadState());
            if (next is not null)
            {
                PrivateFiles.Write(StatePath, JsonSerializer.Serialize(next, RolloutJson.Default.UpgradeState));
            }

            return next;
        }
    }

    /// <summary>Null if this machine does not have the file.</summary>
    public static byte[]? ReadPiece(string hash, long offset)
    {
        if (!File.Exists(PathOf(hash)))
        {
            return null;
        }

        using var file = File.OpenHandle(PathOf(hash));
        byte[] piece = new byte[Math.Clamp(RandomAccess.GetLength(file) - offset, 0, PieceBytes)];
        return piece[..RandomAccess.Read(file, piece, offset)];
    }

    /// <summary>Deletes what earlier upgrades have left.</summary>
    public static void KeepOnly(Release release)
    {
        foreach (FileInfo file in new DirectoryInfo(Files).GetFiles())
        {
            if (!release.Files.Any(wanted => file.Name.StartsWith(wanted.Hash, StringComparison.Ordinal)))
            {
                file.Delete();
            }
        }
    }

    public static void DeleteFiles()
    {
        if (Directory.Exists(Files))
        {
            Directory.Delete(Files, recursive: true);
        }
    }

    public static void Delete()
    {
        if (Directory.Exists(Root))
        {
            if (ReadState() is { } state)
            {
                DeleteFile(SpareOf(state.Program));
            }

            DeleteFiles();
            string[] names = [Previous, KeptPackage, StatePath, TrialFile, LockFile];
            OwnFiles.Delete(Root, [.. names.Select(static each => Path.GetFileName(each))]);
            OwnFiles.DeleteIfEmpty(Root);
        }
    }

    /// <summary>Deleting fails if the folder is missing or read-only, even without such a file.</summary>
    private static void DeleteFile(string path)
    {
        if (File.Exists(path))
        {
            File.Delete(path);
        }
    }
}
