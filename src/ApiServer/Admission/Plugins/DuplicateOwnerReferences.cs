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
        if (request is not { IsDelete: false, Value.Metadata.OwnerReferences: { Count: > 1 } owners })
        {
            return default;
        }

        ILookup<bool, OwnerReference> byRepetition = ByRepetition(owners);
        if (byRepetition.Contains(true))
        {
            request.Value.Metadata.OwnerReferences = [.. byRepetition[false]];
            request.Warn(
                ".metadata.ownerReferences contains duplicate entries, which were dropped: "
                + string.Join(", ", byRepetition[true].Select(static reference => reference.Uid)));
        }

        return default;
    }

    private static ILookup<bool, OwnerReference> ByRepetition(List<OwnerReference> owners)
    {
        HashSet<(string, string, string, string, bool?, bool?)> seen = [];
        return owners.ToLookup(
            owner => !seen.Add(
                (owner.Uid, owner.ApiVersion, owner.Kind, owner.Name, owner.Controller, owner.BlockOwnerDeletion)));
    }
}
