namespace Keelson.Store.CatchUp;

/// <summary>Offsets of the fields of a piece (drawn in docs/formats/catch-up.md; a test compares them).</summary>
internal static class StatePieceLayout
{
    public const int KindOffset = 0;
    public const int DetailOffset = 1;
    public const int CompressesOffset = 2;
    public const int HeaderBytes = 8;

    /// <summary>Begin, detail: the pieces continue from the receiver's position.</summary>
    public const byte Resumes = 1;

    public const int EntryKeyLengthOffset = 0;
    public const int EntryPayloadLengthOffset = 4;
    public const int EntryHeaderBytes = 8;
}
