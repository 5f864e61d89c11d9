using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Some controllers and webhooks append their owner reference on every write. Exact copies are dropped, with a warning
/// (apiserver, pkg/endpoints/handlers/rest.go: dedupOwnerReferences).
/// </summary>
internal sealed class DuplicateOwnerReferences : IAdmissionPlugin
{
    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (!request.IsDelete)
        {
            Remove(request.Value.Metadata, request.Write, " after mutating admission happens");
        }

        return default;
    }

    public static void Remove(ObjectMeta metadata, WriteRequest request, string when)
    {
        if (metadata.OwnerReferences is { Count: > 1 } owners && ByRepetition(owners) is { Count: 2 } byRepetition)
        {
            metadata.OwnerReferences = [.. byRepetition[false]];
            request.Warnings?.Add(
                $".metadata.ownerReferences contains duplicate entries{when}; API server dedups owner references in "
                + "1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) "
                + $"observed: {string.Join(", ", byRepetition[true].Select(static reference => reference.Uid))}");
        }
    }

    private static ILookup<bool, OwnerReference> ByRepetition(List<OwnerReference> owners)
    {
        HashSet<(string, string, string, string, bool?, bool?)> seen = [];
        return owners.ToLookup(
            owner => !seen.Add(
                (owner.Uid, owner.ApiVersion, owner.Kind, owner.Name, owner.Controller, owner.BlockOwnerDeletion)));
    }
}
