using Keelson.Base.Seams;
using Keelson.Base.Tasks;

namespace Keelson.Store.Host.Disk;

/// <summary>
/// Turns the exceptions of System.IO into those of a disk. Their HResult is errno on Unix, and on Windows a code of
/// winerror.h after 0x8007.
/// </summary>
internal static class PortableErrors
{
    private const int HandleDiskFull = unchecked((int)0x80070027);
    private const int FileExists = unchecked((int)0x80070050);
    private const int DiskFull = unchecked((int)0x80070070);
    private const int AlreadyExists = unchecked((int)0x800700B7);
    private const int QuotaExceeded = unchecked((int)0x8007050F);

    /// <summary>.NET reports a file that is too large (EFBIG) as an argument out of range.</summary>
    public static bool IsOfDisk(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or ArgumentOutOfRangeException;

    public static bool IsLocked(IOException exception) =>
        exception.HResult == BusyFiles.SharingViolation || exception.HResult == PosixCalls.WouldBlock;

    public static DiskException Translate(Exception cause, string verb, string path) =>
        new(KindOf(cause), $"{verb} {path}: {cause.Message}", cause);

    /// <summary>Makes a call that is safe to repeat, which a flush is not.</summary>
    public static T Attempt<T>(string verb, string path, Func<T> call)
    {
        try
        {
            return BusyFiles.Retry(call);
        }
        catch (Exception cause) when (IsOfDisk(cause))
        {
            throw Translate(cause, verb, path);
        }
    }

    public static void Attempt(string verb, string path, Action call) => Attempt(verb, path, () =>
    {
        call();
        return true;
    });

    private static DiskError KindOf(Exception cause) => cause switch
    {
        FileNotFoundException or DirectoryNotFoundException or { HResult: PosixCalls.NoSuchFile } => DiskError.NotFound,
        { HResult: FileExists or AlreadyExists or PosixCalls.FileExists } => DiskError.Exists,
        { HResult: DiskFull or HandleDiskFull or QuotaExceeded or PosixCalls.NoSpace } => DiskError.Full,
        _ when cause.HResult == PosixCalls.QuotaExceeded => DiskError.Full,
        _ => DiskError.Failed,
    };
}
