using Keelson.ApiServer.Admission.Matching;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Admission.Webhooks;

/// <summary>Applies a webhook's patch. One that does not fit ends the request, whatever the failure policy.</summary>
internal static class WebhookPatch
{
    /// <summary>As for the patches of clients.</summary>
    private const int OperationsMax = 10_000;

    public static ApiResult<ApiDocument> Apply(byte[] patch, VersionedRequest shown, Webhook hook)
    {
        StatusError Refuse(string what) => InternalErrors.Of($"admission webhook \"{hook.Name}\" {what}");
        if (shown.Value is not { Kind: var kind })
        {
            return Refuse("attempted to modify the object, which is not supported for this operation");
        }

        var json = new PooledBuffer();
        try
        {
            JsonPatch operations = JsonPatch.Read(DocumentNode.Parse(patch));
            if (operations.Count > OperationsMax)
            {
                return Refuse($"returned a patch of {operations.Count} operations; the limit is {OperationsMax}");
            }

            operations.Apply(DocumentNode.Parse(shown.ValueJson)).WriteTo(new JsonWriter(json));
            var type = TypeMeta.Read(json.Written);
            if ((type.Kind.Length > 0 && type.Kind != kind.Name)
                || (type.ApiVersion.Length > 0 && type.ApiVersion != kind.ApiVersion))
            {
                return Refuse($"returned a patch that makes a {type.ApiVersion} {type.Kind} of a {kind}");
            }

            ApiDocument changed = ObjectJson.Read(kind, json.Written);
            return shown.IsRenamedIn(changed)
                ? Refuse($"returned a patch that changes the name in the request's path, {shown.Attributes.Name}")
                : changed;
        }
        catch (Exception exception) when (exception is ObjectFormatException or PatchException)
        {
            return Refuse($"returned a patch that cannot be applied: {exception.Message}");
        }
        finally
        {
            json.Release();
        }
    }
}
