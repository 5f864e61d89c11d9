namespace Keelson.Store.Host.Backups;

/// <summary>What a file of a continuous backup holds.</summary>
internal enum PieceKind
{
    /// <summary>Batches of the log.</summary>
    Changes,

    /// <summary>A part of a whole state, other than its last.</summary>
    Part,

    /// <summary>The last part of a whole state, which is written last and makes it count.</summary>
    Base,
}
