namespace Keelson.Validation;

/// <summary>Replica counters in the status of workloads (kubernetes, pkg/apis/apps/validation).</summary>
internal static class ReplicaStatusRules
{
    private static readonly FieldPath Status = FieldPath.Of("status");

    public static void CheckCounts(ReadOnlySpan<(string Name, long? Count)> counts, FieldFaults errors)
    {
        foreach ((string name, long? count) in counts)
        {
            errors.InvalidIfNegative(Status.Child(name), count);
        }
    }

    /// <summary>No counter may exceed the total.</summary>
    public static void CheckParts(int replicas, ReadOnlySpan<(string Name, int Count)> parts, FieldFaults errors)
    {
        foreach ((string name, int count) in parts)
        {
            if (count > replicas)
            {
                errors.Invalid(Status.Child(name), count, "cannot be greater than status.replicas");
            }
        }
    }

    public static void CheckAvailable(int available, int ready, string readyName, FieldFaults errors)
    {
        if (available > ready)
        {
            errors.Invalid(Status.Child("availableReplicas"), available, $"cannot be greater than {readyName}");
        }
    }

    /// <summary>The collision count is part of generated names and must not decrease.</summary>
    public static void CheckCollisions(int? count, int? before, FieldFaults errors)
    {
        if (before is not null && (count ?? -1) < before)
        {
            errors.Invalid(Status.Child("collisionCount"), count ?? 0, "cannot be decremented");
        }
    }
}
