namespace Keelson.Store.History;

/// <summary>What a segment's file has. Each checkpoint replaces it as a whole, so readers see one state.</summary>
/// <param name="End">The offset after the last written frame.</param>
/// <param name="StoredEnd">The file offset after the last block. In a plain segment, it equals the end.</param>
/// <param name="IsCompressed">Whether the file has version 2, in which blocks may be compressed.</param>
/// <param name="Index">The sparse index in the form of a footer; null once the footer is on disk.</param>
internal sealed record WrittenPart(int End, int StoredEnd, bool IsCompressed, byte[]? Index)
{
    /// <summary>The segment has no file yet, and its version is not decided.</summary>
    public static readonly WrittenPart Nothing = new(0, 0, IsCompressed: false, []);

    public bool HasFooter => Index is null;

    /// <summary>Whether there is a file of version 1.</summary>
    public bool IsPlain => End > 0 && !IsCompressed;

    /// <summary>All blocks; none once the index is only in the footer.</summary>
    internal BlockTable Table => new(new SparseIndexView(Index, IsCompressed), End, StoredEnd);
}
