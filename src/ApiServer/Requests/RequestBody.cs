using System.IO.Pipelines;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>Reads a request's body, up to a size limit.</summary>
internal static class RequestBody
{
    /// <summary>apiserver, pkg/server/config.go: MaxRequestBodyBytes.</summary>
    private const int BytesMax = 3 * 1024 * 1024;

    /// <summary>The body, the decoded object, its former version, and their encodings.</summary>
    private const int Copies = 6;

    /// <exception cref="BadHttpRequestException">There is no memory for the request.</exception>
    public static async ValueTask<ApiResult<PooledBuffer>> ReadAsync(HttpContext http, CancellationToken cancellation)
    {
        if (http.Request.ContentLength > BytesMax)
        {
            return StatusErrors.TooLarge(BytesMax);
        }

        var reservation = new BodyReservation(http, Copies);
        reservation.Reserve(http.Request.ContentLength ?? 0);
        var content = new PooledBuffer();
        PipeReader body = http.Request.BodyReader;
        while (true)
        {
            ReadResult read = await reservation.ReadAsync(body, cancellation);
            if (content.Length + read.Buffer.Length > BytesMax)
            {
                // The rest is skipped, so that the connection can be used again.
                body.AdvanceTo(read.Buffer.End);
                content.Release();
                return StatusErrors.TooLarge(BytesMax);
            }

            foreach (ReadOnlyMemory<byte> part in read.Buffer)
            {
                part.Span.CopyTo(content.GetSpan(part.Length));
                content.Advance(part.Length);
            }

            body.AdvanceTo(read.Buffer.End);
            reservation.Reserve(content.Length);
            if (read.IsCompleted)
            {
                reservation.Keep();
                return content;
            }
        }
    }
}
