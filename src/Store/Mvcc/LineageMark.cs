namespace Keelson.Store.Mvcc;

/// <summary>One generation in a <see cref="Lineage"/>.</summary>
/// <param name="Id">A random number, which no unrelated cluster has.</param>
/// <param name="Began">Milliseconds since 1970. A descendant begins later, whatever its clock says.</param>
internal readonly record struct LineageMark(ulong Id, long Began);
