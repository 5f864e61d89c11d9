using Keelson.Base.Seams;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Repairs;

/// <summary>
/// The file "lost-log", which says why a member must be replaced. It keeps every later start from using the member's
/// ID, whatever the other files look like by then.
/// </summary>
internal static class LostLog
{
    public const string FileName = "lost-log";

    public static string? Read(IMemberNotes notes) =>
        notes.Read(FileName) is { } cause ? string.Join(' ', cause) : null;

    /// <summary>Called when a member's engine has failed.</summary>
    public static void NoteIfProven(Exception failure, MemberPlatform platform)
    {
        try
        {
            // Only this leader knows what the member had acknowledged, and it may be gone at the next start.
            if (failure is LostLogException { InnerException: null } loss)
            {
                platform.Notes.Write(FileName, loss.Cause);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or DiskException)
        {
            platform.Logger.NoteNotWritten(FileName, exception.Message);
        }
    }
}
