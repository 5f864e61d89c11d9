using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Seams;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host;
using Keelson.Store.Host.Disk;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// The file "directories": the ID of this member's directory, and those with which the others first connected. A
/// member's ID may follow from its flags, so only this tells one that has lost its disk from what it was before (as in
/// Kafka's KIP-853). Any thread.
/// </summary>
/// <remarks>
/// A directory gets a random ID when it starts empty. One that was restored, or comes from an earlier release, or has
/// lost only this file, has the ID 0, which is always admitted.
/// </remarks>
internal sealed class DirectoryIds
{
    public const string FileName = "directories";

    /// <summary>Beyond this, the oldest are dropped. They belong to members that are long gone.</summary>
    private const int MembersMax = 1024;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<ulong, ulong> _ids = [];
    private readonly string _directory;
    private readonly MemberId _self;
    private readonly ILogger _logger;
    private bool _isWritten = true;

    /// <param name="isEmpty">Whether the member has neither a log nor a state.</param>
    public DirectoryIds(string directory, MemberId self, bool isEmpty, ILogger logger)
    {
        (_directory, _self, _logger) = (directory, self, logger);
        if (isEmpty)
        {
            _ids[self.Value] = new SystemRandom().Next() | 1;
            Write();
        }
        else if (NoteFile.Read(directory, FileName) is [.. var lines, var checksum] && checksum == ChecksumOf(lines))
        {
            foreach (string[] words in lines.Select(static line => line.Split(' ')))
            {
                _ids[Convert.ToUInt64(words[0], 16)] = Convert.ToUInt64(words[1], 16);
            }
        }

        Own = _ids.GetValueOrDefault(self.Value);
    }

    public ulong Own { get; }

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

    private static string ChecksumOf(string[] lines) =>
        $"{Crc32C.Compute(Encoding.UTF8.GetBytes(string.Join('\n', lines))):x8}";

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
        PrivateFiles.Write(Path.Combine(_directory, FileName), string.Join('\n', [.. Lines(), ""]));
        SnapshotRestore.Sync(_directory);
        _isWritten = true;
    }

    private bool IsSound()
    {
        try
        {
            return NoteFile.Read(_directory, FileName) is { } found && found.SequenceEqual(Lines());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private string[] Lines()
    {
        string[] lines = [.. _ids.Select(static pair => $"{pair.Key:x} {pair.Value:x}")];
        return [.. lines, ChecksumOf(lines)];
    }
}
