using System.Text.Json;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>A write as managedFields see it: in the version and the form that the client uses.</summary>
/// <param name="now">In whole seconds.</param>
internal sealed class ManagedWrite(WriteRequest request, DateTimeOffset now)
{
    public string Manager => request.Manager!;

    public DateTimeOffset Now => now;

    public KindDescription Kind => request.BodyKind;

    public string ApiVersion { get; } = request.BodyKind.ApiVersion;

    public MergeType Type => MergeType.Of(Kind.Schema);

    public string Subresource => request.View is ScaleView ? "scale" : request.Subresource;

    public FieldFilter Filter => ResetFields.Of(Kind, request.Subresource, request.Features);

    /// <summary>The empty object that a creation is compared with.</summary>
    public KubernetesObject Blank() => (KubernetesObject)ObjectJson.Read(Kind, "{}"u8);

    /// <summary>
    /// The other versions that managers use. Managers in a version that the kind no longer has are dropped.
    /// </summary>
    public IReadOnlyList<KindDescription> OtherVersionsOf(ManagerList managers)
    {
        HashSet<string>? names = null;
        foreach (ManagerEntry manager in managers.All)
        {
            if (manager.ApiVersion != ApiVersion)
            {
                (names ??= []).Add(manager.ApiVersion);
            }
        }

        if (names is null)
        {
            return [];
        }

        KindDescription[] known = [.. names.Select(request.Kind.Codec.FindVersion).OfType<KindDescription>()];
        names.ExceptWith(known.Select(static kind => kind.ApiVersion));
        managers.Forget(names);
        return known;
    }

    /// <summary>The differences between two objects, in the field names of another version.</summary>
    public async ValueTask<ApiResult<FieldChanges>> CompareAsync(
        KubernetesObject before, KubernetesObject after, KindDescription version)
    {
        ApiResult<KubernetesObject> left = await ConvertAsync(before, version);
        ApiResult<KubernetesObject> right = left.IsOK ? await ConvertAsync(after, version) : left;
        return right.IsOK ? FieldChanges.Between(left.Value!, right.Value).Through(Filter) : right.Error;
    }

    /// <exception cref="ObjectFormatException">The value is no object of its kind.</exception>
    public async ValueTask<ApiResult<JsonElement>> ConvertAsync(
        JsonElement value, KindDescription version, KindDescription target)
    {
        if (version.ApiVersion == target.ApiVersion)
        {
            return value;
        }

        ApiResult<KubernetesObject> converted =
            await ConvertAsync((KubernetesObject)ObjectJson.Read(version, JsonValues.BytesOf(value)), target);
        return converted.IsOK ? JsonValues.Of(converted.Value) : converted.Error;
    }

    private ValueTask<ApiResult<KubernetesObject>> ConvertAsync(KubernetesObject value, KindDescription target) =>
        request.Kind.Codec.ToVersionAsync(value, target, request.Cancellation);
}
