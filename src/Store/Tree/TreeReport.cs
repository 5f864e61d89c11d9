namespace Keelson.Store.Tree;

/// <summary>The result of a verification: the errors (none in a sound tree) and the tree's sizes.</summary>
internal sealed record TreeReport
{
    public required IReadOnlyList<TreeError> Errors { get; init; }

    public required int LeafPages { get; init; }

    public required int InnerPages { get; init; }

    /// <summary>The number of levels, with root and leaves; 0 for an empty tree.</summary>
    public required int Depth { get; init; }

    /// <summary>
    /// Bytes of leaves without prefix and gap. Compared with the split limit, they show how full the leaves are.
    /// </summary>
    public required long LeafBodyBytes { get; init; }
}
