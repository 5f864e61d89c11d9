using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.KeysV2;

/// <summary>Reads the body of a request as a whole.</summary>
internal static class FormBody
{
    private const string ContentType = "application/x-www-form-urlencoded";
    private const int PieceBytes = 4096;

    /// <summary>
    /// Empty where Go does not look for parameters: in a GET or DELETE, or with another content type.
    /// </summary>
    /// <param name="bytesMax">Null is returned for a longer one.</param>
    public static async ValueTask<byte[]?> ReadParametersAsync(HttpContext context, int bytesMax)
    {
        string method = context.Request.Method;
        string type = (context.Request.ContentType ?? "").Split(';')[0].Trim();
        return (HttpMethods.IsPut(method) || HttpMethods.IsPost(method))
            && type.Equals(ContentType, StringComparison.OrdinalIgnoreCase)
            ? await ReadAsync(context, bytesMax)
            : [];
    }

    /// <summary>Null when the body is longer than allowed.</summary>
    public static async ValueTask<byte[]?> ReadAsync(HttpContext context, int bytesMax)
    {
        var body = new ArrayBufferWriter<byte>();
        for (int read = -1; read != 0;)
        {
            read = await context.Request.Body.ReadAsync(body.GetMemory(PieceBytes), context.RequestAborted);
            body.Advance(read);
            if (body.WrittenCount > bytesMax)
            {
                return null;
            }
        }

        return body.WrittenSpan.ToArray();
    }
}
