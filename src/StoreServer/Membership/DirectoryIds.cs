using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The file "directories": the ID of this member's directory, and those with which the others first connected. A
/// member's ID may follow from its flags, so only this tells one that has lost its disk from what it was before (as in
/// Kafka's KIP-853). Any thread.
/// </summary>
/// <remarks>
/// A directory gets a random ID when it starts empty or is restored. One that comes from an earlier release, or has
/// lost only this file, has the ID 0, which is always admitted.
/// </remarks>
internal sealed class DirectoryIds
{
    public const string FileName = "directories";

    /// <summary>Beyond this, the oldest are dropped. They belong to members that are long gone.</summary>
    private const int MembersMax = 1024;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<ulong, ulong> _ids;
    private readonly IMemberNotes _notes;
    private readonly MemberId _self;
    private readonly ILogger _logger;
    private bool _isWritten = true;

    /// <param name="isNew">Whether the member has neither a log nor a state.</param>
    public DirectoryIds(MemberPlatform platform, MemberId self, bool isNew)
    {
        (_notes, _self, _logger) = (platform.Notes, self, platform.Logger);
        _ids = isNew ? new() { [self.Value] = platform.Random.Next() | 1 } : Read(_notes);
        if (isNew)
        {
            Write();
        }

        Own = _ids.GetValueOrDefault(self.Value);
        Publish();
    }

    public ulong Own { get; }

    /// <summary>All that are known. Reading them never waits for the disk.</summary>
    public IReadOnlyList<(MemberId Member, ulong Directory)> All { get; private set; } = [];

    public static ulong ReadOwn(IMemberNotes notes, MemberId self) => Read(notes).GetValueOrDefault(self.Value);

    /// <summary>The file of a member that has met nobody.</summary>
    public static string[] LinesOfNew(MemberId self, ulong own) => LinesOf(new() { [self.Value] = own });

    /// <summary>
    /// Whether a member connects from the directory that it had before. A new one is recorded durably.
    /// </summary>
    /// <param name="hasEntries">Without entries this member has nothing to lose, and takes the newer directory.</param>
    public bool Admits(MemberId member, ulong id, bool hasEntries)
    {
        lock (_lock)
        {
            bool isKnown = _ids.TryGetValue(member.Value, out ulong known);
            if (isKnown && (id == 0 || id == known || hasEntries))
            {
                TryWrite();
                return id == 0 || id == known;
            }

            if (_ids.Count >= MembersMax)
            {
                _ids.Remove(_ids.Keys.First(each => each != _self.Value));
            }

            _ids[member.Value] = id;
            _isWritten = false;
            Publish();
            TryWrite();
            return true;
        }
    }

    /// <summary>Writes the file again if it is damaged or gone.</summary>
    public void Mend()
    {
        lock (_lock)
        {
            _isWritten &= _ids.Count == 0 || IsSound();
            TryWrite();
        }
    }

    private static OrderedDictionary<ulong, ulong> Read(IMemberNotes notes)
    {
        OrderedDictionary<ulong, ulong> ids = [];
        if (notes.Read(FileName) is [.. var lines, var checksum] && checksum == NoteChecksum.Of(lines))
        {
            foreach (string[] words in lines.Select(static line => line.Split(' ')))
            {
                ids[Convert.ToUInt64(words[0], 16)] = Convert.ToUInt64(words[1], 16);
            }
        }

        return ids;
    }

    private void Publish() => All = [.. _ids.Select(static pair => (new MemberId(pair.Key), pair.Value))];

    /// <summary>A full disk must not keep members apart.</summary>
    private void TryWrite()
    {
        try
        {
            if (!_isWritten)
            {
                Write();
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or DiskException)
        {
            _logger.NoteNotWritten(FileName, exception.Message);
        }
    }

    private void Write()
    {
        _notes.Write(FileName, LinesOf(_ids));
        _isWritten = true;
    }

    private bool IsSound()
    {
        try
        {
            return _notes.Read(FileName) is { } found && found.SequenceEqual(LinesOf(_ids));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string[] LinesOf(OrderedDictionary<ulong, ulong> ids)
    {
        string[] lines = [.. ids.Select(static pair => $"{pair.Key:x} {pair.Value:x}")];
        return [.. lines, NoteChecksum.Of(lines)];
    }
}
