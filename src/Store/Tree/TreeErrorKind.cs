namespace Keelson.Store.Tree;

/// <summary>The rules that <see cref="TreeVerifier"/> checks, named by their violation.</summary>
internal enum TreeErrorKind
{
    /// <summary>A page is reachable twice: it has two parents, or the tree has a cycle.</summary>
    ReachedTwice,

    /// <summary>A child is not one level below its parent.</summary>
    LevelDiffers,

    /// <summary>A page without entries is in the tree.</summary>
    Empty,

    /// <summary>Entries or separators are not in strictly ascending tree order.</summary>
    OutOfOrder,

    /// <summary>An entry or separator is outside the range that the parents' separators allow.</summary>
    OutOfRange,

    /// <summary>Versions of one key in one leaf do not share a key cell.</summary>
    KeyStoredTwice,

    /// <summary>The counts in a parent differ from what the child holds.</summary>
    CountsDiffer,

    /// <summary>A page that could be split is larger than the limit.</summary>
    Oversize,

    /// <summary>The header's sizes do not add up.</summary>
    SizesDiffer,
}
