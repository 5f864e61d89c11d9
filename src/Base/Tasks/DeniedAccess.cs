namespace Keelson.Base.Tasks;

/// <summary>
/// The words for a file that this user may not open. In a container, the image has chosen the user, and people do not
/// know which it is.
/// </summary>
internal static class DeniedAccess
{
    /// <summary>EACCES.</summary>
    public const int Denied = 13;

    private const string StatusFile = "/proc/self/status";

    /// <summary>The message, with the user and the cure if it is about a denied file.</summary>
    public static string Describe(Exception exception)
    {
        if (!IsDenial(exception))
        {
            return exception.Message;
        }

        string reason = exception.Message.TrimEnd('.');
        if (ReadId("Uid:") is not { } user)
        {
            return $"{reason}; grant the user {Environment.UserName} permission, or name another path";
        }

        return $"{reason}; this process runs as the user {user}. Give it the files "
            + $"(`chown -R {user}:{ReadId("Gid:")} PATH`), run it as their owner (`docker run --user`, or runAsUser in "
            + "a pod), or name another path";
    }

    /// <summary>The store's own system calls report their errno as the HResult, as System.IO does.</summary>
    public static bool IsDenial(Exception? exception) => exception is not null
        && (exception is UnauthorizedAccessException or { HResult: Denied } || IsDenial(exception.InnerException));

    /// <summary>The last ID of the line is the one for files (proc(5)). Null on other systems than Linux.</summary>
    private static string? ReadId(string label) => !File.Exists(StatusFile) ? null : File.ReadLines(StatusFile)
        .FirstOrDefault(line => line.StartsWith(label, StringComparison.Ordinal))?.Split('\t')[^1];
}
