namespace Keelson.Chaos.Masters.History;

/// <summary>The kind of a client's request.</summary>
internal enum ObjectVerb
{
    Create,
    Update,
    Delete,
    Get,
    List,
}
