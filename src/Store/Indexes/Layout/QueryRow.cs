namespace Keelson.Store.Indexes.Layout;

/// <summary>An item at one place of a query's order.</summary>
internal readonly record struct QueryRow(Bytes Entry, KeyValue Item);

/// <summary>Some entries of an index with their items.</summary>
/// <param name="Last">The last entry that they cover; null if nothing follows it.</param>
/// <param name="Missing">The name in an entry whose item does not exist, at which the read has ended.</param>
internal readonly record struct StoredRows(List<QueryRow> Rows, Bytes? Last, Bytes? Missing = null);
