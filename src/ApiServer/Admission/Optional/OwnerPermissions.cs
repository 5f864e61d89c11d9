using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>
/// Changing an object's owners can get it deleted, so it needs that permission. Blocking an owner's deletion needs the
/// permission to update its finalizers (kubernetes, plugin/pkg/admission/gc).
/// </summary>
internal sealed class OwnerPermissions(Authorizer authorizer, KindCatalog kinds) : IAdmissionPlugin
{
    public async ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        List<OwnerReference> owners = request.Value.Metadata.OwnerReferences ?? [];
        List<OwnerReference> earlier = request.Before?.Metadata.OwnerReferences ?? [];
        if (request.IsDelete || (owners.Count == earlier.Count
            && owners.Zip(earlier).All(static pair => pair.First.DeepEquals(pair.Second))))
        {
            return null;
        }

        WriteRequest write = request.Write;
        AccessRequest deletion = On(write, "delete", write.PathKind, write.Subresource, write.Name);
        if (!request.IsCreate && await FindDenialAsync(deletion, write) is { } why)
        {
            return request.Forbid($"cannot set an ownerRef on a resource you can't delete: {why}");
        }

        foreach (OwnerReference owner in owners.Where(owner => owner.BlockOwnerDeletion == true
            && !earlier.Exists(old => old.Uid == owner.Uid && old.BlockOwnerDeletion == true)))
        {
            if (await CheckBlockingAsync(owner, write) is { } error)
            {
                return request.Forbid($"cannot set blockOwnerDeletion {error}");
            }
        }

        return null;
    }

    /// <param name="kind">Null for all kinds.</param>
    private static AccessRequest On(
        WriteRequest write, string verb, KindDescription? kind, string subresource, string name) =>
        new(write.User, verb)
        {
            IsResource = true,
            Group = kind?.Group ?? "*",
            Version = kind?.Version ?? "*",
            Resource = kind?.Plural ?? "*",
            Subresource = subresource,
            Namespace = kind?.IsNamespaced == true ? write.Namespace : "",
            Name = name,
        };

    private async ValueTask<string?> CheckBlockingAsync(OwnerReference owner, WriteRequest write)
    {
        KindDescription? kind = kinds.Current.All.Select(static served => served.Description)
            .FirstOrDefault(known => known.ApiVersion == owner.ApiVersion && known.Name == owner.Kind);
        AccessRequest update = On(write, "update", kind, "finalizers", kind is null ? "*" : owner.Name);
        return await FindDenialAsync(update, write) is not { } why ? null
            : kind is not null ? $"if an ownerReference refers to a resource you can't set finalizers on: {why}"
            : $"in this case because cannot find RESTMapping for APIVersion {owner.ApiVersion} Kind {owner.Kind}: "
                + $"no matches for kind \"{owner.Kind}\" in version \"{owner.ApiVersion}\"";
    }

    private async ValueTask<string?> FindDenialAsync(AccessRequest access, WriteRequest write)
    {
        AccessDecision decision = await authorizer.DecideAsync(access, write.Cancellation);
        return decision.IsAllowed ? null : $"{decision.Failure}, {decision.Error ?? "<nil>"}";
    }
}
