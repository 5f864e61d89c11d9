using Keelson.Base.Tasks;

namespace Keelson.Hosting.Local;

/// <summary>
/// A master or arbiter that is held serves nothing, also after a reboot, until the restoring machine releases it or
/// lets it rejoin. Time alone never ends that: the restored cluster may be running by then.
/// </summary>
internal static class RestoreHold
{
    /// <summary>The first part of the paths of a restore. The next is one of the words below.</summary>
    public const string Path = "restore";

    /// <summary>The API takes no more writes, while the member still passes the last ones on.</summary>
    public const string Pause = "pause";

    /// <summary>The restoring machine's name follows.</summary>
    public const string Begin = "hold";

    public const string End = "release";

    /// <summary>The address, token, hash and key of the restored cluster follow.</summary>
    public const string Rejoin = "rejoin";

    /// <summary>For a node. The restored master's ADDRESS:PORT follows, and when its cluster began.</summary>
    public const string Follow = "follow";

    /// <summary>The restoring machine; null if this one is not held.</summary>
    public static string? Find(string directory) =>
        HintFile.Held.IsIn(directory) ? HintFile.Held.Read(directory).FirstOrDefault("another machine") : null;

    public static void Write(string directory, string restorer)
    {
        HintFile.Held.Write(directory, [restorer]);
        DurableFiles.SyncDirectory(directory);
    }

    public static void Release(string directory)
    {
        File.Delete(HintFile.Held.PathIn(directory));
        DurableFiles.SyncDirectory(directory);
    }
}
