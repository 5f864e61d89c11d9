using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>The response to a request.</summary>
internal abstract class Response
{
    /// <summary>Sends the response; called once.</summary>
    public abstract Task SendAsync(HttpContext http, CancellationToken cancellation);

    public static implicit operator Response(StatusError error) => OfError(error);

    public static Response OfError(StatusError error) => new NegotiatedResponse(error.ToStatus())
    {
        Code = error.Code,
        RetryAfterSeconds = error.RetryAfterSeconds,
    };
}
