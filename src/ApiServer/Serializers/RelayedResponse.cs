using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>The response of another server, passed on as it comes.</summary>
internal sealed class RelayedResponse(HttpResponseMessage response) : Response
{
    private const int BlockBytes = 16 * 1024;

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        using (response)
        {
            http.Response.StatusCode = (int)response.StatusCode;
            http.Response.ContentType = response.Content.Headers.ContentType?.ToString();
            await http.Response.StartAsync(cancellation);
            await using Stream source = await response.Content.ReadAsStreamAsync(cancellation);
            byte[] block = new byte[BlockBytes];
            int count;
            while ((count = await source.ReadAsync(block, cancellation)) > 0)
            {
                // A client that follows a log wants each line as soon as it is written.
                await http.Response.BodyWriter.WriteAsync(block.AsMemory(0, count), cancellation);
            }
        }
    }
}
