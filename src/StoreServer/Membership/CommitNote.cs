using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The file "committed". Raft does not store its commit index, so after a crash a member would take the entries since
/// its last checkpoint for uncommitted, and let a leader whose disk was set back overwrite them.
/// </summary>
/// <remarks>The note is never synced. One that is old or missing proves less, but nothing wrong.</remarks>
/// <param name="Generation">The ID of the generation in which the entries were committed.</param>
internal sealed record CommitNote(ulong Generation, CommittedTerms Terms)
{
    public const string FileName = "committed";

    /// <summary>The shortest time between two writes of the note.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Null if the note is missing or damaged.</summary>
    public static CommitNote? Read(IMemberNotes notes)
    {
        if (notes.Read(FileName) is not [var line, ..] || line.Split(' ') is not [var generation, var terms, var sum]
            || sum != NoteChecksum.Of($"{generation} {terms}"))
        {
            return null;
        }

        return new CommitNote(Convert.ToUInt64(generation, 16), CommittedTerms.Read(Convert.FromHexString(terms)));
    }

    public void Write(IMemberNotes notes)
    {
        string text = $"{Generation:x} {Convert.ToHexStringLower(Terms.Encode())}";
        notes.WriteUnsynced(FileName, $"{text} {NoteChecksum.Of(text)}");
    }
}
