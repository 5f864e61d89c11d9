using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.StoreServer.Membership;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// Reads etcd's log for the entries that its database lacks, since the database is written up to 100 ms later (etcd
/// 3.6, storage/wal/wal.go: ReadAll).
/// </summary>
/// <param name="applied">The last entry that the database has.</param>
/// <param name="savedV2">The last entry that the newest copy of the v2 keys has.</param>
internal sealed class EtcdLog(ulong applied, ulong savedV2)
{
    public const string Pattern = "*.wal";

    private const int SectorBytes = 512;

    private readonly List<EtcdEntry> _tail = [];
    private uint _checksum;

    /// <summary>Null before a file was read.</summary>
    public NodeIdentity? Identity { get; private set; }

    /// <summary>The last entry, whether or not this member knew it to be committed.</summary>
    public EtcdPosition End { get; private set; }

    /// <summary>The entries after the database's last one, in order.</summary>
    public IReadOnlyList<EtcdEntry> Tail => _tail;

    /// <summary>Whether the tail leads from the database to the end.</summary>
    public bool IsComplete => End.Index <= applied || End.Index - applied == (ulong)_tail.Count;

    /// <summary>Whether somebody has set a key with the v2 API.</summary>
    public bool SetsV2Keys { get; private set; }

    /// <exception cref="StoreDamageException">A record is damaged, and was not the one that a crash tore.</exception>
    public void ReadDirectory(string directory)
    {
        string[] files = [.. Directory.EnumerateFiles(directory, Pattern).Order(StringComparer.Ordinal)];
        int first = Array.FindLastIndex(files, file => IndexOf(file) <= Math.Min(applied, savedV2));
        foreach (string file in files[Math.Max(first, 0)..])
        {
            Read(file, File.ReadAllBytes(file), isLast: file == files[^1]);
        }
    }

    /// <summary>The second number in the name of a log file or a snapshot; 0 if it has none.</summary>
    public static ulong IndexOf(string file) =>
        Path.GetFileNameWithoutExtension(file).Split('-') is [_, string digits]
        && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, null, out ulong index) ? index : 0;

    /// <inheritdoc cref="ReadDirectory"/>
    public void Read(string name, ReadOnlySpan<byte> file, bool isLast)
    {
        for (int offset = 0; file.Length - offset >= EtcdRecord.HeaderBytes;)
        {
            (long length, long padding) = EtcdRecord.ReadHeader(file[offset..]);
            int start = offset + EtcdRecord.HeaderBytes;
            bool isCut = length + padding > file.Length - start;
            if (length == 0 || (isCut && isLast))
            {
                return;
            }

            if (isCut || !TryTake(file.Slice(start, (int)length)))
            {
                if (isLast && IsTorn(file[..(int)(start + length + padding)], start))
                {
                    return;
                }

                throw new StoreDamageException(name, offset, "a record with its checksum", "other bytes");
            }

            offset = (int)(start + length + padding);
        }
    }

    /// <summary>Log files are preallocated with zeros, so a sector that was not written is all zeros.</summary>
    private static bool IsTorn(ReadOnlySpan<byte> file, int start)
    {
        for (int end; start < file.Length; start = end)
        {
            end = Math.Min(file.Length, start - (start % SectorBytes) + SectorBytes);
            if (!file[start..end].ContainsAnyExcept((byte)0))
            {
                return true;
            }
        }

        return false;
    }

    private bool TryTake(ReadOnlySpan<byte> record)
    {
        ulong type = ProtoField.Number(record, EtcdRecord.TypeField);
        ulong stored = ProtoField.Number(record, EtcdRecord.ChecksumField);
        ReadOnlySpan<byte> data = ProtoField.Bytes(record, EtcdRecord.DataField);
        // A file begins with the checksum of those before it.
        _checksum = type == EtcdRecord.Checksum && _checksum == 0 ? (uint)stored : Crc32C.Append(_checksum, data);
        if (_checksum != stored || type is < EtcdRecord.Metadata or > EtcdRecord.Snapshot)
        {
            return false;
        }

        switch (type)
        {
            case EtcdRecord.Metadata:
                Identity = new NodeIdentity(
                    new ClusterId(ProtoField.Number(data, 2)), new MemberId(ProtoField.Number(data, 1)));
                break;
            case EtcdRecord.Entry:
                TakeEntry(data);
                break;
            case EtcdRecord.Snapshot:
                TakeSnapshot(new EtcdPosition(Term: ProtoField.Number(data, 2), Index: ProtoField.Number(data, 1)));
                break;
        }

        return true;
    }

    private void TakeEntry(ReadOnlySpan<byte> entry)
    {
        End = new EtcdPosition(Term: ProtoField.Number(entry, 2), Index: ProtoField.Number(entry, 3));
        // A new leader replaces what the former one could not commit.
        while (_tail.Count > 0 && _tail[^1].Position.Index >= End.Index)
        {
            _tail.RemoveAt(_tail.Count - 1);
        }

        bool changesMembers = ProtoField.Number(entry, 1) != 0;
        ReadOnlySpan<byte> data = ProtoField.Bytes(entry, 4);
        SetsV2Keys |= !changesMembers && End.Index > savedV2 && EtcdV2Keys.AreSetBy(data);
        if (End.Index > applied)
        {
            _tail.Add(new EtcdEntry(End, changesMembers, data.ToArray()));
        }
    }

    /// <summary>A snapshot that is ahead of the log came from the leader, and replaces all entries.</summary>
    private void TakeSnapshot(EtcdPosition snapshot)
    {
        if (snapshot.IsAfter(End))
        {
            End = snapshot;
            _tail.Clear();
        }
    }
}
