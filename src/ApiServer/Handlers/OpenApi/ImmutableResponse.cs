using Keelson.ApiServer.Serializers;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>A document whose URL contains its hash, so clients may cache it for ever.</summary>
internal sealed class ImmutableResponse(DocumentResponse document) : Response
{
    public override Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        http.Response.Headers.CacheControl = "public, immutable, max-age=31536000";
        return document.SendAsync(http, cancellation);
    }
}
