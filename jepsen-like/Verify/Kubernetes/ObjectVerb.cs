namespace Keelson.Chaos.Kubernetes;

/// <summary>The kind of a client's request.</summary>
internal enum ObjectVerb
{
    Create,
    Update,
    Delete,
    Get,
    List,
}
