using Keelson.ApiServer.Managers;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// Makes the object that a client asks for, in the form that the client uses: with its defaults and its owners. Then
/// it is converted to the stored form.
/// </summary>
internal sealed class WriteDraft(WriteIntent intent, WriteRequest request, DateTimeOffset now)
{
    /// <param name="before">The stored object; null if there is none.</param>
    public async ValueTask<ApiResult<KubernetesObject>> MakeAsync(KubernetesObject? before)
    {
        KubernetesObject? shown = before is null ? null : Show(before);
        ApiResult<KubernetesObject> asked = intent.Apply is { } applied ? await ApplyAsync(applied, shown)
            : shown is null ? intent.Create!()
            : intent.Change!(shown);
        if (!asked.IsOK)
        {
            return asked;
        }

        KubernetesObject value = asked.Value;
        ObjectDefaults.Apply(value);
        if (request.Manager is null)
        {
            value.Metadata.ManagedFields ??= shown?.Metadata.ManagedFields;
        }
        else if (intent.Apply is null)
        {
            await OwnerTracking.NoteAsync(value, shown, new ManagedWrite(request, now));
        }

        ApiResult<KubernetesObject> meant = request.View is { } view ? Take(view, value, before) : value;
        if (!meant.IsOK)
        {
            return meant;
        }

        meant.Value.Metadata.ManagedFields = intent.DropsOwners ? null : meant.Value.Metadata.ManagedFields;
        return ObjectLifecycle.Receive(meant.Value, before, request) is { } error ? error : meant;
    }

    private KubernetesObject Show(KubernetesObject before)
    {
        KubernetesObject shown = request.View?.Show(before) ?? before;
        if (request.View is ScaleView)
        {
            shown.Metadata.ManagedFields = ScaleOwners.Show(before, request.Kind.Form);
        }

        return shown;
    }

    private ApiResult<KubernetesObject> Take(ObjectView view, KubernetesObject shown, KubernetesObject? before)
    {
        ApiResult<KubernetesObject> meant = view.Take(shown, before);
        if (meant.IsOK)
        {
            ObjectDefaults.Apply(meant.Value);
            meant.Value.Metadata.ManagedFields = view is ScaleView
                ? ScaleOwners.Take(shown, before!, request.Kind.Form)
                : shown.Metadata.ManagedFields;
        }

        return meant;
    }

    /// <summary>apiserver, pkg/endpoints/handlers/patch.go: applyPatch.</summary>
    private async ValueTask<ApiResult<KubernetesObject>> ApplyAsync(
        AppliedConfiguration applied, KubernetesObject? shown)
    {
        ApiResult<KubernetesObject> merged =
            await new ServerSideApply(applied, new ManagedWrite(request, now)).RunAsync(shown);
        if (!merged.IsOK || shown is not null)
        {
            return merged;
        }

        ObjectMeta metadata = merged.Value.Metadata;
        metadata.ResourceVersion = "";
        StatusError? error = metadata.Uid.Length == 0
            ? ObjectIdentity.Apply(metadata, request.Namespace, request.Name)
            : StatusErrors.Conflict(
                request.Asked,
                request.Name,
                $"uid mismatch: the provided object specified uid {metadata.Uid}, and no existing object was found");
        return error is null ? merged : error;
    }
}
