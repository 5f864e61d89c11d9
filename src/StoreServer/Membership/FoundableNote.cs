using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.StoreServer.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The file "foundable": a copy of <see cref="MemberReport.Foundable"/>. After a crash the state is that of a
/// checkpoint until there is a leader, and the survivor of a lost majority never gets one. Only this copy then shows a
/// false start that its founders have run before.
/// </summary>
internal sealed class FoundableNote(MemberPlatform platform)
{
    public const string FileName = "foundable";

    /// <summary>What the note says. Any thread.</summary>
    public IReadOnlyList<ClusterId> Clusters { get; private set; } =
        platform.Notes.Read(FileName) is [.. var lines, var checksum] && checksum == NoteChecksum.Of(lines)
            ? [.. lines.Select(static line => new ClusterId(Convert.ToUInt64(line, 16)))]
            : [];

    /// <summary>Writes the note durably if the clusters have changed. Not for several threads at once.</summary>
    public void Keep(IReadOnlyList<ClusterId> clusters)
    {
        if (clusters.SequenceEqual(Clusters))
        {
            return;
        }

        Clusters = clusters;
        string[] lines = [.. clusters.Select(static each => $"{each.Value:x}")];
        try
        {
            platform.Notes.Write(FileName, [.. lines, NoteChecksum.Of(lines)]);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or DiskException)
        {
            platform.Logger.NoteNotWritten(FileName, exception.Message);
        }
    }
}
