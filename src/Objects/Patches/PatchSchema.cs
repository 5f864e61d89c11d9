using Keelson.Objects.Tables;

namespace Keelson.Objects.Patches;

/// <summary>The schema of an object in the patched document; empty for arbitrary JSON.</summary>
/// <param name="Entries">For a map, the fields of its values.</param>
internal readonly record struct PatchSchema(TypeTable? Fields, TypeTable? Entries = null)
{
    public FieldRow? Find(string name) => Fields?.Find(name);

    /// <summary>The schema of a member, or of its elements if it is a list.</summary>
    public PatchSchema Enter(string name) => Find(name) is not { } field ? new PatchSchema(Entries)
        : field.Shape == FieldShape.Map ? new PatchSchema(null, field.Object)
        : new PatchSchema(field.Object);
}
