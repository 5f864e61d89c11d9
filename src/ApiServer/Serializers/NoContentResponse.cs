using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>An empty success response.</summary>
internal sealed class NoContentResponse : Response
{
    public override Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        return Task.CompletedTask;
    }
}
