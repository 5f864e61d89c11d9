using Keelson.Objects.MetaV1;
using Keelson.Objects.ResourceV1;

namespace Keelson.Objects.Columns;

internal static class ResourceClaimColumns
{
    public static string State(ObjectMeta metadata, ResourceClaimStatus status)
    {
        bool isDeleted = metadata.DeletionTimestamp is not null;
        string state =
            status.Allocation is null ? isDeleted ? "" : "pending"
            : status.ReservedFor is { Count: > 0 } ? "allocated,reserved"
            : "allocated";
        return !isDeleted ? state : state.Length > 0 ? $"deleted,{state}" : "deleted";
    }
}
