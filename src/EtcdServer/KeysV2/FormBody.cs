using System.IO.Pipelines;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>Reads the body of a request as a whole.</summary>
internal static class FormBody
{
    private const string ContentType = "application/x-www-form-urlencoded";

    /// <summary>The body while it grows and when it is whole, its decoded value, and the request for the log.</summary>
    private const int Copies = 6;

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
        if (context.Request.ContentLength > bytesMax)
        {
            return null;
        }

        var reservation = new BodyReservation(context, Copies);
        reservation.Reserve(context.Request.ContentLength ?? 0);
        PipeReader input = context.Request.BodyReader;
        var body = new ArrayBufferWriter<byte>();
        for (bool isCompleted = false; !isCompleted;)
        {
            ReadResult read = await reservation.ReadAsync(input, context.RequestAborted);
            foreach (ReadOnlyMemory<byte> part in read.Buffer)
            {
                body.Write(part.Span);
            }

            input.AdvanceTo(read.Buffer.End);
            if (body.WrittenCount > bytesMax)
            {
                return null;
            }

            reservation.Reserve(body.WrittenCount);
            isCompleted = read.IsCompleted;
        }

        reservation.Keep();
        return body.WrittenSpan.ToArray();
    }
}
