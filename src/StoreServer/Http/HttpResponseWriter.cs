using System.Text;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Http;

/// <summary>Writes complete responses.</summary>
internal static class HttpResponseWriter
{
    private const string PlainText = "text/plain; charset=utf-8";

    public static Task WriteTextAsync(HttpContext context, int status, string text)
    {
        context.Response.StatusCode = status;
        context.Response.Headers.XContentTypeOptions = "nosniff";
        return WriteAsync(context, PlainText, Encoding.UTF8.GetBytes(text));
    }

    /// <summary>The response to a method that the page does not support.</summary>
    public static Task WriteNotAllowedAsync(HttpContext context, string allowed)
    {
        context.Response.Headers.Allow = allowed;
        return WriteTextAsync(context, StatusCodes.Status405MethodNotAllowed, "Method Not Allowed\n");
    }

    public static async Task WriteAsync(HttpContext context, string contentType, ReadOnlyMemory<byte> body)
    {
        context.Response.ContentType = contentType;
        context.Response.ContentLength = body.Length;
        if (!HttpMethods.IsHead(context.Request.Method))
        {
            await context.Response.Body.WriteAsync(body, context.RequestAborted);
        }
    }
}
