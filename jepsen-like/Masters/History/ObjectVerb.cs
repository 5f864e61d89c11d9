namespace Keelson.Chaos.Masters.History;

/// <summary>What a client asks.</summary>
internal enum ObjectVerb
{
    Create,
    Update,
    Delete,
    Get,
    List,
}
