using System.Text;
using Keelson.EtcdServer.KeysV2.Nodes;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Writes the responses of the v2 API.</summary>
internal static class V2Response
{
    public const string Json = "application/json";

    private const string Text = "text/plain; charset=utf-8";

    /// <summary>Adds the header with the tree's current index.</summary>
    public static void AddIndex(HttpContext context, long index) =>
        context.Response.Headers["X-Etcd-Index"] = index.ToString(CultureInfo.InvariantCulture);

    public static Task WriteAsync(HttpContext context, V2Error error)
    {
        AddIndex(context, error.Index);
        return WriteJsonAsync(context, error.HttpStatus, output => V2Json.Write(output, error));
    }

    /// <summary>An error of the endpoints other than /v2/keys (etcd 3.5, httptypes/errors.go).</summary>
    public static Task WriteErrorAsync(HttpContext context, int status, string message) =>
        WriteJsonAsync(context, status, output =>
        {
            output.Write("{\"message\":"u8);
            V2Json.WriteText(output, message);
            output.Write("}"u8);
        });

    public static async Task WriteJsonAsync(HttpContext context, int status, Action<IBufferWriter<byte>> write)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = Json;
        if (!HttpMethods.IsHead(context.Request.Method))
        {
            write(context.Response.BodyWriter);
            await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
        }
    }

    /// <summary>Go's http.Error, which ends with a newline.</summary>
    public static Task WriteTextErrorAsync(HttpContext context, int status, string text)
    {
        context.Response.Headers.XContentTypeOptions = "nosniff";
        return WriteTextAsync(context, status, text + "\n");
    }

    public static async Task WriteTextAsync(HttpContext context, int status, string text)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = Text;
        if (!HttpMethods.IsHead(context.Request.Method))
        {
            await context.Response.Body.WriteAsync(Encoding.UTF8.GetBytes(text), context.RequestAborted);
        }
    }

    /// <summary>
    /// Whether the method is one of these; otherwise sends the error response (etcd 3.5, v2http/http.go: allowMethod).
    /// </summary>
    public static async ValueTask<bool> AllowsAsync(HttpContext context, params string[] methods)
    {
        if (methods.Contains(context.Request.Method))
        {
            return true;
        }

        context.Response.Headers.Allow = string.Join(',', methods);
        await WriteTextErrorAsync(context, StatusCodes.Status405MethodNotAllowed, "Method Not Allowed");
        return false;
    }
}
