using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Builds the object that a client asks for, in the form that the client uses: with its defaults and managedFields.
/// Then it is converted to the stored form.
/// </summary>
internal sealed class WriteDraft(WriteIntent intent, WriteRequest request, DateTimeOffset now)
{
    /// <param name="before">The stored object; null if there is none.</param>
    public async ValueTask<ApiResult<KubernetesObject>> MakeAsync(KubernetesObject? before)
    {
        KubernetesObject? shown = before is null ? null : FromStored(before);
        ServerSideApply? apply = intent.Apply is { } applied ? new(applied, new ManagedWrite(request, now)) : null;
        ApiResult<KubernetesObject> asked = apply is not null ? await ApplyAsync(apply, shown)
            : shown is null ? intent.Create!()
            : intent.Change!(shown);
        if (!asked.IsOK)
        {
            return asked;
        }

        KubernetesObject value = asked.Value;
        // A default that the storage version cannot hold would make every repeated apply a change.
        if (apply is not { IsUnchanged: true } || shown is not CustomObject)
        {
            ObjectDefaults.Apply(value, request.Features);
        }

        request.Kind.Strategy.Normalize(value);
        if (shown is null)
        {
            ObjectLifecycle.Wipe(value.Metadata);
        }

        KubernetesObject recorded = intent.Apply is null ? AsRecorded(value, before) : value;
        if (request.Manager is null)
        {
            value.Metadata.ManagedFields ??= shown?.Metadata.ManagedFields;
        }
        else if (intent.Apply is null)
        {
            await FieldManager.UpdateAsync(recorded, shown, new ManagedWrite(request, now));
            value.Metadata.ManagedFields = recorded.Metadata.ManagedFields;
        }

        ApiResult<KubernetesObject> converted = request.View is { } view ? ToStored(view, value, before) : value;
        if (!converted.IsOK)
        {
            return converted;
        }

        if (intent.DropsOwners)
        {
            converted.Value.Metadata.ManagedFields = null;
        }

        // Converting an object back can change it, which an apply without an effect must not.
        value = apply is { IsUnchanged: true } && request.View is { IsRecordedAsStored: true } && before is not null
            ? WithMetadata(before, converted.Value.Metadata)
            : converted.Value;
        return ObjectLifecycle.Receive(value, before, request) is { } error ? error : value;
    }

    private static KubernetesObject WithMetadata(KubernetesObject stored, ObjectMeta metadata)
    {
        KubernetesObject copy = stored.Clone();
        copy.Metadata = metadata;
        return copy;
    }

    /// <summary>Upstream converts an object to its internal form and back before it records the manager.</summary>
    private KubernetesObject AsRecorded(KubernetesObject value, KubernetesObject? before)
    {
        request.Kind.Strategy.AddConversionDefaults(value);
        return request.View is { IsRecordedAsStored: true } view
            ? view.FromStored(view.ToStored(value, before).Value!)
            : value;
    }

    private KubernetesObject FromStored(KubernetesObject before)
    {
        KubernetesObject shown = request.View?.FromStored(before) ?? before;
        if (shown is Objects.AutoscalingV1.Scale scale)
        {
            scale.Metadata.ManagedFields = ScaleManagedFields.ToScale(before, request.Kind.Codec);
            if (ScaleView.Validate(before) is not null)
            {
                scale.Spec.Replicas = ScaleView.NoReplicas;
            }
        }

        return shown;
    }

    private ApiResult<KubernetesObject> ToStored(ObjectView view, KubernetesObject shown, KubernetesObject? before)
    {
        // The precondition of an update comes before the view's own checks.
        if (request.Options is UpdateOptions && before is not null && ObjectLifecycle.HasOtherUid(shown, before))
        {
            return ObjectLifecycle.RefuseUid(request, shown.Metadata.Uid, before.Metadata.Uid);
        }

        ApiResult<KubernetesObject> converted = view.ToStored(shown, before);
        if (converted.IsOK)
        {
            view.PreventDefaults(converted.Value);
            ObjectDefaults.Apply(converted.Value, request.Features);
            converted.Value.Metadata.ManagedFields = view is ScaleView
                ? ScaleManagedFields.FromScale(shown, before!, request.Kind.Codec)
                : shown.Metadata.ManagedFields;
        }

        return converted;
    }

    /// <summary>apiserver, pkg/endpoints/handlers/patch.go: applyPatch.</summary>
    private async ValueTask<ApiResult<KubernetesObject>> ApplyAsync(ServerSideApply apply, KubernetesObject? shown)
    {
        ApiResult<KubernetesObject> merged = await apply.RunAsync(shown);
        if (!merged.IsOK || shown is not null)
        {
            return merged;
        }

        ObjectMeta metadata = merged.Value.Metadata;
        metadata.ResourceVersion = "";
        StatusError? error = metadata.Uid.Length == 0
            ? ObjectIdentity.Apply(metadata, request.Namespace, request.Name)
            : StatusErrors.Conflict(
                request.PathKind,
                request.Name,
                $"uid mismatch: the provided object specified uid {metadata.Uid}, and no existing object was found");
        return error is null ? merged : error;
    }
}
