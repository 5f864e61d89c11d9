using Keelson.Store.Indexes.Layout;

namespace Keelson.Store;

/// <summary>
/// An index that a collection has in the store. Versions of a program may each have one of the same name.
/// </summary>
public sealed class StoredIndex
{
    internal StoredIndex(string name, string definition, bool isDeclared, IndexId? id) =>
        (Name, Definition, IsDeclared, Id) = (name, definition, isDeclared, id);

    /// <summary>The name by which it was added.</summary>
    public string Name { get; }

    /// <summary>The type of its keys and the source of its selector, for people to read.</summary>
    public string Definition { get; }

    /// <summary>Whether this program uses it.</summary>
    public bool IsDeclared { get; }

    /// <summary>Null for an index in format 1.</summary>
    internal IndexId? Id { get; }

    /// <summary>The name and the definition.</summary>
    public override string ToString() => $"{Name}: {Definition}";
}
