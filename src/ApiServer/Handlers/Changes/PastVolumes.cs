using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Finds out what has become of the volumes of a namespace's past claims. A claim whose volume was retained is made to
/// name it: the output is usually applied before its warnings are read, and the claim must then wait for its data
/// instead of getting an empty volume.
/// </summary>
internal sealed class PastVolumes(ObjectStorage storage, ServedKinds kinds, ChangeQuery query, CancellationToken stop)
{
    private const string Claims = "persistentvolumeclaims";
    private const string Volumes = "persistentvolumes";

    /// <summary>By the name of a claim, the volume that it had at the time. Null until it is needed.</summary>
    private Dictionary<string, PersistentVolume>? _byClaim;

    /// <summary>Any other object is left alone.</summary>
    public async ValueTask<ApiResult<ClaimAdvice>> BindAsync(ChangedObject changed, JsonObject value)
    {
        // The claim of an ephemeral volume goes with its pod.
        if (changed.Resource != Claims || (value["metadata"]?["ownerReferences"] is JsonArray owners
            && owners.Any(static owner => owner?["kind"]?.ToString() == "Pod")))
        {
            return new ClaimAdvice();
        }

        string name = $"{value["spec"]?["volumeName"]}";
        if (name.Length == 0)
        {
            // The binding is a controller's change, which may have been trimmed.
            if (_byClaim is null && await ScanAsync(changed.Namespace) is { } failure)
            {
                return failure;
            }

            name = _byClaim!.GetValueOrDefault(changed.Name)?.Metadata.Name ?? "";
        }

        if (name.Length == 0)
        {
            return new ClaimAdvice();
        }

        (PersistentVolume? volume, PersistentVolumeClaim? live) = (null, null);
        StatusError? error = await ReadAsync<PersistentVolume>(Volumes, "", name, found => volume = found)
            ?? await ReadAsync<PersistentVolumeClaim>(Claims, changed.Namespace, changed.Name, found => live = found);
        if (error is not null)
        {
            return error;
        }

        ClaimAdvice advice = Judge(changed, name, volume, live);
        if (advice.NamesVolume && value["spec"] is JsonObject spec)
        {
            spec["volumeName"] = name;
            (value["metadata"]?["annotations"] as JsonObject)?.Remove(ServerFields.BoundByController);
        }

        return advice;
    }

    private static ClaimAdvice Judge(
        ChangedObject changed, string name, PersistentVolume? volume, PersistentVolumeClaim? live)
    {
        ObjectReference? holder = volume?.Spec.ClaimRef;
        if (live is { Metadata.DeletionTimestamp: null } && holder?.Uid == live.Metadata.Uid)
        {
            // If the claim was applied with the name, `kubectl apply` without it would try to remove it.
            return new ClaimAdvice(live.Metadata.Annotations?.ContainsKey(ServerFields.BoundByController) != true);
        }

        string subject = $"{Claims}/{changed.Name}: its volume {name}";
        if (holder is not null && (holder.Namespace != changed.Namespace || holder.Name != changed.Name))
        {
            return new ClaimAdvice(false, $"{subject} now belongs to another claim, so it comes back without its data");
        }

        bool isHeld = holder is { Uid.Length: > 0 };
        if (volume is not { Metadata.DeletionTimestamp: null }
            || (isHeld && volume.Spec.PersistentVolumeReclaimPolicy != "Retain"))
        {
            return new ClaimAdvice(false, $"{subject} is gone or being deleted, so it comes back without its data");
        }

        bool isInTheWay = live is { Spec.VolumeName: var other } && other != name;
        string first = isInTheWay ? "First delete the present claim, which does not have that volume. " : "";
        if (!isHeld)
        {
            return new ClaimAdvice(true, isInTheWay ? $"{subject} was retained. {first.TrimEnd()}" : null);
        }

        // A released volume still has the UID of its claim, and binds to no other until that is removed
        // (kubernetes, pkg/controller/volume/persistentvolume/pv_controller.go: syncVolume).
        return new ClaimAdvice(
            true,
            $"{subject} was retained, and the claim waits for it. {first}To bind it again: "
            + $"kubectl patch pv {name} -p 'spec: {{claimRef: {{uid: null}}}}'");
    }

    /// <summary>Null if the value cannot be read, which leaves a volume as good as gone.</summary>
    private static T? Decode<T>(ServedKind kind, StoredValue stored)
        where T : KubernetesObject
    {
        try
        {
            return kind.Codec.Decode(stored.Value.Span, default) as T;
        }
        catch (Exception exception) when (exception is JsonException or ObjectFormatException)
        {
            return null;
        }
    }

    private async ValueTask<StatusError?> ReadAsync<T>(string resource, string space, string name, Action<T?> take)
        where T : KubernetesObject
    {
        if (ResourceNames.FindExactly(kinds, resource) is not { } kind)
        {
            return null;
        }

        ApiResult<KeyResult> read = await storage.ReadAsync(ObjectKeys.Of(kind.Description, space, name), stop);
        take(read.Value?.Stored is { } stored ? Decode<T>(kind, stored) : null);
        return read.Error;
    }

    /// <summary>
    /// A volume that was released before the time is of an earlier claim of that name. Of the others, the oldest is
    /// meant: the later ones were made for claims that came back without it.
    /// </summary>
    private async ValueTask<StatusError?> ScanAsync(string space)
    {
        Dictionary<string, PersistentVolume> found = _byClaim = [];
        if (ResourceNames.FindExactly(kinds, Volumes) is not { } kind)
        {
            return null;
        }

        // An object has its times in whole seconds.
        DateTimeOffset? since = query.At?.AddSeconds(-1);
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(kind.Description)) { Cancellation = stop };
        return await pages.VisitAsync(stored =>
        {
            if (Decode<PersistentVolume>(kind, stored) is not { Spec.ClaimRef: { } claim } volume
                || claim.Namespace != space
                || (volume.Status.Phase is "Released" or "Failed" && volume.Status.LastPhaseTransitionTime < since))
            {
                return;
            }

            if (!found.TryGetValue(claim.Name, out PersistentVolume? other)
                || volume.Metadata.CreationTimestamp < other.Metadata.CreationTimestamp)
            {
                found[claim.Name] = volume;
            }
        });
    }

    /// <param name="NamesVolume">The claim has to be applied with the name of its volume.</param>
    /// <param name="Warning">Null if there is nothing to do or to know.</param>
    internal sealed record ClaimAdvice(bool NamesVolume = false, string? Warning = null);
}
