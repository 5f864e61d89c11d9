using System.Buffers;
using System.IO.Compression;
using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;
using Microsoft.Net.Http.Headers;

namespace Keelson.ApiServer.Serializers;

/// <summary>A response that is complete in memory.</summary>
internal sealed class DocumentResponse : Response
{
    /// <summary>The content of one TLS record.</summary>
    private const int SmallBytesMax = 16 << 10;

    private readonly ReadOnlyMemory<byte> _content;
    private readonly PooledBuffer? _owned;

    /// <param name="content">Released after it was sent.</param>
    public DocumentResponse(PooledBuffer content)
    {
        _content = content.WrittenMemory;
        _owned = content;
    }

    /// <param name="content">Owned by the caller.</param>
    public DocumentResponse(ReadOnlyMemory<byte> content)
    {
        _content = content;
    }

    public int Code { get; init; } = StatusCodes.Status200OK;

    public string ContentType { get; init; } = MediaRange.Json;

    public int RetryAfterSeconds { get; init; }

    /// <summary>The ETag header, for clients that cache the document; may be empty.</summary>
    public string EntityTag { get; init; } = "";

    /// <summary>Plain text, as upstream's (apiserver, pkg/server/filters/maxinflight.go).</summary>
    public static DocumentResponse TooManyRequests(int retryAfterSeconds = 1) =>
        new("Too many requests, please try again later.\n"u8.ToArray())
        {
            Code = StatusCodes.Status429TooManyRequests,
            ContentType = "text/plain; charset=utf-8",
            RetryAfterSeconds = retryAfterSeconds,
        };

    public static DocumentResponse OfText(string text, int code = StatusCodes.Status200OK) =>
        new(System.Text.Encoding.UTF8.GetBytes(text)) { Code = code, ContentType = "text/plain; charset=utf-8" };

    public static DocumentResponse OfJson(System.Text.Json.Nodes.JsonObject document, string type = MediaRange.Json) =>
        new(System.Text.Encoding.UTF8.GetBytes(document.ToJsonString())) { ContentType = type };

    public override async Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        if (Code >= StatusCodes.Status400BadRequest)
        {
            await UnreadBody.DiscardAsync(http.Request);
        }

        HttpResponse response = http.Response;
        response.StatusCode = Code;
        response.ContentType = ContentType;
        if (RetryAfterSeconds > 0)
        {
            response.Headers.RetryAfter = RetryAfterSeconds.ToString(CultureInfo.InvariantCulture);
        }

        if (EntityTag.Length > 0)
        {
            response.Headers.ETag = EntityTag;
            response.Headers.Vary = HeaderNames.Accept;
            if (http.Request.Headers.IfNoneMatch == EntityTag)
            {
                response.StatusCode = StatusCodes.Status304NotModified;
                return;
            }
        }

        if (Compression.ShouldCompress(
            _content.Length, http.Request.Headers.AcceptEncoding.ToString(), http.Connection.RemoteIpAddress))
        {
            await CompressAsync(http, cancellation);
        }
        else
        {
            response.ContentLength = _content.Length;
            if (!HttpMethods.IsHead(http.Request.Method))
            {
                await WriteAsync(http, cancellation);
            }
        }

        _owned?.Release();
    }

    /// <summary>
    /// HTTP/2 ends a response with a frame of its own. A small document is not flushed, so that it leaves together with
    /// that frame when the request ends: in one TLS record and one system call instead of two.
    /// </summary>
    private async ValueTask WriteAsync(HttpContext http, CancellationToken cancellation)
    {
        if (_content.Length <= SmallBytesMax && HttpProtocol.IsHttp2(http.Request.Protocol))
        {
            http.Response.BodyWriter.Write(_content.Span);
            return;
        }

        await http.Response.BodyWriter.WriteAsync(_content, cancellation);
    }

    private async Task CompressAsync(HttpContext http, CancellationToken cancellation)
    {
        http.Response.Headers.ContentEncoding = Compression.Encoding;
        http.Response.Headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
        if (!HttpMethods.IsHead(http.Request.Method))
        {
            Stream body = http.Response.BodyWriter.AsStream(leaveOpen: true);
            await using var compressed = new GZipStream(body, CompressionLevel.Fastest);
            await compressed.WriteAsync(_content, cancellation);
        }
    }
}
