using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>Redirects to another URL.</summary>
internal sealed class RedirectResponse(string location) : Response
{
    public override Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        http.Response.Redirect(location, permanent: true);
        return Task.CompletedTask;
    }
}
