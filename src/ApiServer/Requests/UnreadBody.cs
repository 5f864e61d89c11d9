using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// Kestrel resets an HTTP/2 stream whose response ends before its request. RFC 9113, section 8.1 allows that, but curl
/// 7.88 then drops the response, and its user never sees a 401, 403 or 404.
/// </summary>
internal static class UnreadBody
{
    private const int BytesMax = 256 << 10;

    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Briefly waits for the rest of a small body, before an error is sent.</summary>
    public static async ValueTask DiscardAsync(HttpRequest request)
    {
        if (request.ContentLength is not (> 0 and <= BytesMax) || !HttpProtocol.IsHttp2(request.Protocol)
            || request.Body.CanSeek || request.Headers.Expect.Count > 0)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(WaitMax);
        try
        {
            await request.Body.CopyToAsync(Stream.Null, timeout.Token);
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException
            or InvalidOperationException)
        {
            // The client is slow or gone, or a proxy still reads the body. The error is sent all the same.
        }
    }
}
