using System.Security.Cryptography;
using Keelson.Hosting.Local.Life;

namespace Keelson.Hosting.Local;

/// <summary>
/// A master or arbiter that is held serves nothing, also after a reboot, until every restore that holds it has released
/// it, or one lets it rejoin. Time alone never ends that: the restored cluster may be running by then.
/// </summary>
/// <remarks>A hold is named NAME#ID. The machine's name is for people, and only the ID tells restores apart.</remarks>
internal static class RestoreHold
{
    /// <summary>The first part of the paths of a restore. The next is one of the words below.</summary>
    public const string Path = "restore";

    /// <summary>The API takes no more writes, while the member still passes the last ones on.</summary>
    public const string Pause = "pause";

    /// <summary>The hold follows.</summary>
    public const string Begin = "hold";

    /// <summary>The hold follows. Release 0.6.0 has one at most, and names none.</summary>
    public const string End = "release";

    /// <summary>The address, token, hash and key of the restored cluster follow.</summary>
    public const string Rejoin = "rejoin";

    /// <summary>For a node. The restored master's ADDRESS:PORT follows, and when its cluster began.</summary>
    public const string Follow = "follow";

    private const int IdLength = 16;

    public static string Create(string machine) => $"{machine}#{RandomNumberGenerator.GetHexString(IdLength)}";

    /// <summary>The holds, with commas between them; null if this machine is not held.</summary>
    public static string? Find(string directory) =>
        MachineLife.In(directory).Read().Holds is { } holds ? string.Join(',', holds) : null;

    /// <summary>The machine whose restore has come last; null if this one is not held.</summary>
    public static string? FindRestorer(string directory) => Find(directory)?.Split(',')[^1].Split('#')[0];

    public static void Add(string directory, string hold) =>
        MachineLife.In(directory).Change(record => record.WithHold(hold));

    /// <param name="hold">Null for all.</param>
    public static void Release(string directory, string? hold) =>
        MachineLife.In(directory).Change(record => record.WithoutHold(hold));
}
