namespace Keelson.Base.Tasks;

/// <summary>
/// Repeats a call that opens, renames or deletes a file while a passing obstacle makes it fail. On Windows that is
/// another handle of the file, such as a reader's or a virus scanner's: see the rules for open files under
/// FILE_RENAME_INFORMATION. On macOS it is a shortage of file descriptors, which Linux's disk awaits by itself.
/// </summary>
internal static class BusyFiles
{
    /// <summary>ERROR_SHARING_VIOLATION as an HRESULT.</summary>
    public const int SharingViolation = unchecked((int)0x80070020);

    /// <summary>
    /// The retries last one second longer than callers wait by default, so that a shorter obstacle only causes
    /// timeouts.
    /// </summary>
    public const int RetriesMax = 800;

    // ENFILE and EMFILE have the same numbers on Linux and macOS.
    private const int SystemFilesFull = 23;
    private const int ProcessFilesFull = 24;

    /// <summary>Short, because it may block a thread of the engine.</summary>
    public static TimeSpan RetryDelay => TimeSpan.FromMilliseconds(10);

    public static void Retry(Action call) => Retry(() =>
    {
        call();
        return true;
    });

    public static T Retry<T>(Func<T> call)
    {
        for (int retries = 0; ; retries++)
        {
            try
            {
                return call();
            }
            catch (Exception exception) when (retries < RetriesMax && MayPass(exception))
            {
                Thread.Sleep(RetryDelay);
            }
        }
    }

    /// <summary>Windows reports an open target of a rename, and an unfinished deletion, as denied access.</summary>
    private static bool MayPass(Exception exception) => OperatingSystem.IsWindows()
        ? exception is UnauthorizedAccessException or IOException { HResult: SharingViolation }
        : !Platform.UsesLinuxCalls && exception is IOException { HResult: SystemFilesFull or ProcessFilesFull };
}
