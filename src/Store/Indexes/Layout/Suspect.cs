namespace Keelson.Store.Indexes.Layout;

/// <summary>An item that may be stale.</summary>
/// <param name="Receipt">Null if it has not been read yet.</param>
internal sealed record Suspect(Bytes Name, Receipt? Receipt = null);
