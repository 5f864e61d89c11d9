using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Serializers;

namespace Keelson.ApiServer.Handlers;

/// <summary>A verb for objects of any kind.</summary>
internal interface IResourceHandler
{
    ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind);
}
