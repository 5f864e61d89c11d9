using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Deletes an object at once, or marks it as deleted: if it has finalizers, or a grace period in which to terminate
/// (apiserver, pkg/registry/rest/delete.go and pkg/registry/generic/registry/store.go).
/// </summary>
internal static class Deletion
{
    /// <summary>Checks the preconditions: the name may belong to a new object by now.</summary>
    public static StatusError? Check(KubernetesObject value, Preconditions? expected)
    {
        ObjectMeta metadata = value.Metadata;
        if (value is Objects.CoreV1.Namespace or Objects.ApiextensionsV1.CustomResourceDefinition)
        {
            // These kinds have deletion code of their own upstream, with other words.
            return Compare(value, "UID", expected?.Uid, metadata.Uid)
                ?? Compare(value, "ResourceVersion", expected?.ResourceVersion, metadata.ResourceVersion);
        }

        string? error = expected?.Uid is { } uid && uid != metadata.Uid
            ? $"the UID in the precondition ({uid}) does not match the UID in record ({metadata.Uid}). "
                + "The object might have been deleted and then recreated"
            : expected?.ResourceVersion is { } version && version != metadata.ResourceVersion
            ? $"the ResourceVersion in the precondition ({version}) does not match the ResourceVersion in record "
                + $"({metadata.ResourceVersion}). The object might have been modified"
            : null;
        return error is null ? null : StatusErrors.ConflictOfKind(value.Kind, metadata.Name, error);
    }

    /// <summary>
    /// The options with what upstream adds before admission: a namespace's uid, and the grace period that a first
    /// deletion gives the object.
    /// </summary>
    public static DeleteOptions EffectiveOptions(DeleteOptions options, KubernetesObject value, ObjectStrategy strategy)
    {
        if (value is Objects.CoreV1.Namespace)
        {
            DeleteOptions pinned = options.Clone();
            (pinned.Preconditions ??= new()).Uid = value.Metadata.Uid;
            return pinned;
        }

        if (value.Metadata.DeletionTimestamp is not null
            || strategy.GracePeriodOf(value, options.GracePeriodSeconds) is not { } period)
        {
            return options;
        }

        DeleteOptions effective = options.Clone();
        effective.GracePeriodSeconds = period;
        return effective;
    }

    /// <summary>The object is terminating already, and the options do not shorten that.</summary>
    public static bool IsPending(KubernetesObject value, DeleteOptions options) =>
        value.Metadata is { DeletionTimestamp: not null, DeletionGracePeriodSeconds: var period }
        && (value is Objects.CoreV1.Namespace { Spec.Finalizers.Count: > 0 }
            || (period > 0 && !(options.GracePeriodSeconds < period)));

    /// <summary>Marks an object for a deletion. Returns true if it can be removed at once.</summary>
    public static bool Apply(
        KubernetesObject value, DeleteOptions options, ObjectStrategy strategy, DateTimeOffset now)
    {
        ObjectMeta metadata = value.Metadata;
        // A negative grace period means one second. Zero would remove the object at once, which must be asked for
        // explicitly.
        long? asked = options.GracePeriodSeconds < 0 ? 1 : options.GracePeriodSeconds;
        if (metadata is { DeletionTimestamp: { } end, DeletionGracePeriodSeconds: { } given } && given > 0)
        {
            // The object is terminating already; its grace period can only be shortened.
            if (asked is not { } shorter || shorter >= given)
            {
                return false;
            }

            // If the shorter period is over already, it ends now. One second leaves the removal to the node.
            DateTimeOffset sooner = end - Seconds.ToTimeSpan(given) + Seconds.ToTimeSpan(shorter);
            metadata.DeletionTimestamp = sooner < now ? now : sooner;
            metadata.DeletionGracePeriodSeconds = sooner < now ? Math.Min(shorter, 1) : shorter;
            DependentFinalizers.Apply(metadata, options, strategy.Dependents);
            return asked == 0 && !strategy.HasFinalizers(value);
        }

        if (strategy.BeginDeletion(value, options, now))
        {
            return false;
        }

        List<string>? finalizers = metadata.Finalizers;
        long? period = metadata.DeletionTimestamp is null ? strategy.GracePeriodOf(value, asked) : null;
        DependentFinalizers.Apply(metadata, options, strategy.Dependents);
        bool mustWait = strategy.HasFinalizers(value);
        if (mustWait || period is not null)
        {
            Mark(metadata, now, period ?? 0);
        }
        else
        {
            // The response shows the object as it was stored.
            metadata.Finalizers = finalizers;
        }

        return !mustWait && period is (null or 0);
    }

    /// <summary>Whether an update removed the last finalizer of a deleted object.</summary>
    public static bool IsComplete(KubernetesObject value, KubernetesObject before, ObjectStrategy strategy) =>
        before.Metadata is { DeletionTimestamp: not null, DeletionGracePeriodSeconds: null or 0 }
        && !strategy.HasFinalizers(value);

    private static void Mark(ObjectMeta metadata, DateTimeOffset now, long period)
    {
        if (metadata.DeletionTimestamp is null)
        {
            // Controllers that compare generations must notice the deletion.
            metadata.Generation += metadata.Generation > 0 ? 1 : 0;
        }

        DateTimeOffset end = now + Seconds.ToTimeSpan(period);
        if (metadata.DeletionTimestamp is null || metadata.DeletionTimestamp > end)
        {
            metadata.DeletionTimestamp = end;
        }

        metadata.DeletionGracePeriodSeconds = period;
    }

    /// <summary>Checks one precondition.</summary>
    public static StatusError? Compare(KubernetesObject value, string what, string? expected, string stored) =>
        expected is null || expected == stored ? null : StatusErrors.Conflict(
            value.Kind, value.Metadata.Name, StatusErrors.FailedPrecondition(what, expected, stored));
}
