using Keelson.Objects.MetaV1;

namespace Keelson.Client;

/// <summary>A stored object that its class cannot hold, for example one from before a change of the schema.</summary>
/// <param name="Metadata">Only its namespace, name, UID and resourceVersion.</param>
/// <param name="Error">The field, and what is wrong with it.</param>
public sealed record UndecodableObject(ObjectMeta Metadata, string Error)
{
    public ObjectKey Key => new(Metadata.Namespace, Metadata.Name);
}
