namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// What happens to the dependents of a deleted object if the request does not say (apiserver,
/// pkg/registry/rest/delete.go).
/// </summary>
internal enum GarbageCollectionPolicy
{
    /// <summary>Dependents are deleted too.</summary>
    DeleteDependents,

    /// <summary>Dependents stay, without an owner.</summary>
    OrphanDependents,

    /// <summary>The kind never has dependents; the request's policy is ignored.</summary>
    Unsupported,
}
