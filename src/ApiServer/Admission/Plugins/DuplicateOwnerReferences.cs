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
        if (!request.IsDelete && Remove(request.Value.Metadata, " after mutating admission happens") is { } warning)
        {
            request.Write.Warnings?.Add(warning);
        }

        return default;
    }

    /// <summary>Returns the warning; null if there were no copies.</summary>
    public static string? Remove(ObjectMeta metadata, string when)
    {
        if (metadata.OwnerReferences is not { Count: > 1 } owners
            || ByRepetition(owners) is not { Count: 2 } byRepetition)
        {
            return null;
        }

        metadata.OwnerReferences = [.. byRepetition[false]];
        return $".metadata.ownerReferences contains duplicate entries{when}; API server dedups owner references in "
            + "1.20+, and may reject such requests as early as 1.24; please fix your requests; duplicate UID(s) "
            + $"observed: {string.Join(", ", byRepetition[true].Select(static reference => reference.Uid))}";
    }

    private static ILookup<bool, OwnerReference> ByRepetition(List<OwnerReference> owners)
    {
        HashSet<(string, string, string, string, bool?, bool?)> seen = [];
        return owners.ToLookup(
            owner => !seen.Add(
                (owner.Uid, owner.ApiVersion, owner.Kind, owner.Name, owner.Controller, owner.BlockOwnerDeletion)));
    }
}
