using Keelson.Base.Identity;

namespace Keelson.Store.SnapshotFiles;

/// <summary>The versions in a backup, in order of revision: all that a compaction would keep.</summary>
internal interface IBackupVersions
{
    ChangeRevision Revision { get; }

    bool IsTombstone { get; }

    /// <summary>The changed key. Used only for deletions, which store nothing else.</summary>
    ReadOnlySpan<byte> Key { get; }

    /// <summary>The length of the encoded KeyValue. Used only for puts.</summary>
    int KeyValueLength { get; }

    bool Next();

    /// <summary>Writes the encoded KeyValue into exactly <see cref="KeyValueLength"/> bytes.</summary>
    void CopyKeyValue(Span<byte> destination);
}
