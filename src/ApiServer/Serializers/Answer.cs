using Keelson.ApiServer.Requests;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>The response to a request.</summary>
internal abstract class Answer
{
    /// <summary>Sends the response; called once.</summary>
    public abstract Task SendAsync(HttpContext http, CancellationToken cancellation);

    public static implicit operator Answer(StatusError error) => OfError(error);

    public static Answer OfError(StatusError error) => new NegotiatedAnswer(error.ToStatus())
    {
        Code = error.Code,
        RetryAfterSeconds = error.RetryAfterSeconds,
    };
}
