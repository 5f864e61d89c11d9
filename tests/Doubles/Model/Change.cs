namespace Keelson.Simulation.Model;

/// <summary>A change of a key. Its position in the history is (mod revision, <paramref name="Sub"/>).</summary>
/// <param name="KeyValue">The new key-value; for a deletion only with key and mod revision.</param>
/// <param name="Sub">Position within its request.</param>
/// <param name="Deleted">The change is a deletion.</param>
public sealed record Change(KeyValue KeyValue, int Sub, bool Deleted)
{
    public long Revision => KeyValue.ModRevision;
}
