using Keelson.ApiServer.Serializers;
using Keelson.Objects.MetaV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>Success responses without an object.</summary>
internal static class StatusResponses
{
    /// <summary>The response to bindings and evictions, which create no object.</summary>
    public static Response Created =>
        new NegotiatedResponse(new Status { StatusValue = "Success", Code = StatusCodes.Status201Created })
        {
            Code = StatusCodes.Status201Created,
        };

    /// <summary>Names the deleted object.</summary>
    public static Response Deleted(KubernetesObject value) => new NegotiatedResponse(new Status
    {
        StatusValue = "Success",
        Details = new StatusDetails
        {
            Name = value.Metadata.Name,
            Group = value.Kind.Group,
            Kind = value.Kind.Plural,
            Uid = value.Metadata.Uid,
        },
    })
    {
        HasProtobuf = value.Kind.Custom is null,
    };
}
