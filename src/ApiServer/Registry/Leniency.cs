using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// What a cluster from Keelson 0.3 or earlier goes on accepting, so that an upgrade breaks no manifest and no client.
/// </summary>
internal static class Leniency
{
    /// <summary>Turns tolerated errors into warnings, unless other errors refuse the request anyway.</summary>
    public static IReadOnlyList<FieldFault> Apply(IReadOnlyList<FieldFault> errors, ResponseWarnings? warnings)
    {
        FieldFault[] left = [.. errors.Where(static error => !error.IsTolerated)];
        if (left.Length > 0)
        {
            return left;
        }

        foreach (FieldFault error in errors)
        {
            warnings?.Add($"{error.Field}: {error.Message} (a new cluster refuses this)");
        }

        return [];
    }

    /// <summary>Undoes the changes of metadata that Keelson 0.3 ignored, and that strict validation checks.</summary>
    public static void ResetMetadata(KubernetesObject value, ObjectMeta before, WriteRequest request)
    {
        ObjectMeta metadata = value.Metadata;
        metadata.GenerateName = before.GenerateName;
        if (!ObjectLifecycle.IsVersion(metadata.ResourceVersion))
        {
            metadata.ResourceVersion = before.ResourceVersion;
        }

        if (request.Subresource.Length > 0)
        {
            metadata.DeletionTimestamp = before.DeletionTimestamp;
            metadata.DeletionGracePeriodSeconds = before.DeletionGracePeriodSeconds;
        }

        if (value is Objects.AutoscalingV1.Scale)
        {
            (metadata.Labels, metadata.Annotations, metadata.Generation) = (null, null, 0);
            (metadata.OwnerReferences, metadata.Finalizers) = (null, null);
        }
    }
}
