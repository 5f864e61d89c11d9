using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// What a write is meant to do, independent of the stored state. An attempt modifies its object, so each attempt makes
/// a new one.
/// </summary>
internal sealed record WriteIntent
{
    /// <summary>Makes the object if none is stored; null if one must be.</summary>
    public Func<ApiResult<KubernetesObject>>? Create { get; init; }

    /// <summary>Makes the object from the stored one; null for a creation or a deletion.</summary>
    public ObjectChange? Change { get; init; }

    /// <summary>Set for a deletion.</summary>
    public DeleteOptions? Delete { get; init; }

    /// <summary>Set for a server-side apply.</summary>
    public AppliedConfiguration? Apply { get; init; }

    /// <summary>The object was too large for the store with its managedFields.</summary>
    public bool DropsOwners { get; init; }

    /// <summary>The name must be free.</summary>
    public bool IsCreation => Change is null && Delete is null && Apply is null;
}
