namespace Keelson.Etcd;

/// <summary>
/// A condition of a transaction. <paramref name="Number"/> is the version, revision or lease to compare with.
/// Comparisons of values use <see cref="Value"/> instead.
/// </summary>
public sealed record TxnCompare(
    KeyBounds Keys,
    Compare.Types.CompareTarget Target,
    Compare.Types.CompareResult Relation,
    long Number)
{
    public ReadOnlyMemory<byte> Value { get; init; }

    /// <summary>
    /// Requires that the key was created at <paramref name="revision"/>, or does not exist if this is 0.
    /// </summary>
    public static TxnCompare CreateRevisionIs(ReadOnlyMemory<byte> key, Base.Identity.Revision revision) => new(
        KeyBounds.Single(key),
        Compare.Types.CompareTarget.Create,
        Compare.Types.CompareResult.Equal,
        revision.Value);

    /// <summary>
    /// Requires that the key was last changed at <paramref name="revision"/>, or does not exist if this is 0.
    /// </summary>
    public static TxnCompare ModRevisionIs(ReadOnlyMemory<byte> key, Base.Identity.Revision revision) => new(
        KeyBounds.Single(key),
        Compare.Types.CompareTarget.Mod,
        Compare.Types.CompareResult.Equal,
        revision.Value);
}
