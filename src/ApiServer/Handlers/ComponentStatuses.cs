using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// The health of control plane components, for older clients. Not stored; the only component that this server knows is
/// its store (kubernetes, pkg/registry/core/componentstatus).
/// </summary>
internal sealed class ComponentStatuses(ObjectStorage storage)
{
    private const string Store = "etcd-0";

    private static readonly ServedKind Kind = new(ComponentStatus.Definition, ObjectStrategy.Default);

    /// <summary>Null if the request is for another resource.</summary>
    public async ValueTask<Response?> HandleAsync(ApiCall call)
    {
        RequestInfo info = call.Info;
        KindDescription kind = Kind.Description;
        if (info.Resource != kind.Plural || info.Group.Length > 0 || info.Version != kind.Version
            || info.Subresource.Length > 0 || !info.IsPathOf(kind))
        {
            return null;
        }

        new ApiDeprecation("v1 ComponentStatus is deprecated in v1.19+").AddTo(call.Http);
        switch (info.Verb)
        {
            case "get" when info.Name != Store:
                return new StatusError(404, "NotFound", $"componentstatus \"{info.Name}\" not found")
                {
                    Kind = "componentstatus",
                    Name = info.Name,
                };
            case "get":
                ReadOnlyMemory<byte> status = StorageCodec.Encode(await DescribeAsync(call));
                return ObjectResponses.Of(call, new StoredObject(Kind, status, default));
            case "list":
                ApiResult<ListParameters> parameters = ListParameters.Read(call, kind);
                return parameters.IsOK
                    ? await ListResponse.BeginAsync(
                        call, Kind, parameters.Value, new ComputedObjects([await DescribeAsync(call)]))
                    : parameters.Error;
            default:
                return StatusErrors.MethodNotAllowed;
        }
    }

    private async ValueTask<ComponentStatus> DescribeAsync(ApiCall call)
    {
        ApiResult<CurrentRevision> read = await storage.ReadRevisionAsync(call.Cancellation);
        return new ComponentStatus
        {
            Metadata = new() { Name = Store },
            Conditions =
            [
                new ComponentCondition
                {
                    Type = "Healthy",
                    Status = read.IsOK ? "True" : "False",
                    Message = read.IsOK ? "ok" : read.Error.Message,
                },
            ],
        };
    }
}
