using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Pipeline;

/// <summary>A request from the same process whose body is an object. Only proxies and errors need its JSON.</summary>
internal sealed class TypedRequest(ApiDocument document)
    : HttpRequestFeature, IHttpRequestFeature, IHttpRequestBodyDetectionFeature
{
    public bool CanHaveBody => true;

    Stream IHttpRequestFeature.Body
    {
        get => field ??= new MemoryStream(ObjectJson.ToBytes(document), writable: false);
        set;
    }
}
