using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Requests;

/// <summary>
/// How long a request may take: as long as the client asks, but no longer than the server's limit (apiserver,
/// pkg/endpoints/filters/request_deadline.go).
/// </summary>
internal static class RequestDeadline
{
    /// <summary>Null if the parameter is valid or missing.</summary>
    public static StatusError? Read(HttpRequest request, TimeSpan longest, out TimeSpan timeout)
    {
        timeout = longest;
        string text = request.Parameter("timeout");
        if (text.Length == 0)
        {
            return null;
        }

        if (GoDuration.FaultOf(text, out TimeSpan wanted) is { } error)
        {
            return StatusErrors.BadRequest($"invalid timeout specified in the request URL - time: {error}");
        }

        // Zero or less means the server's limit.
        timeout = wanted > TimeSpan.Zero && wanted < longest ? wanted : longest;
        return null;
    }
}
