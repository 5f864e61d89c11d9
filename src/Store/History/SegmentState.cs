using System.Runtime.InteropServices;
using Keelson.Base.Identity;

namespace Keelson.Store.History;

/// <summary>A segment in the table that a root persists.</summary>
/// <param name="Id">The id, which is part of the file name.</param>
/// <param name="First">The revision of the first frame.</param>
/// <param name="Last">The main revision of the last frame.</param>
/// <param name="End">The offset after the last frame.</param>
/// <param name="DeadBytes">Frame bytes that reclaim would drop.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly record struct SegmentState(ulong Id, ChangeRevision First, Revision Last, int End, long DeadBytes)
{
    /// <summary>The file offset after the last block of a compressed segment; 0 for a plain one.</summary>
    public int CompressedEnd { get; init; }

    public bool IsCompressed => CompressedEnd != 0;

    /// <summary>The file offset after the last block.</summary>
    public int StoredEnd => IsCompressed ? CompressedEnd : End;

    public string FileName => HistorySegmentLayout.FileName(Id);

    /// <param name="index">The sparse index of the open segment; null for a closed one.</param>
    public WrittenPart Written(byte[]? index) => new(End, StoredEnd, IsCompressed, index);
}
