using System.Net.Sockets;
using System.Text.Json;
using Keelson.Base.Tasks;
using Keelson.Client;

namespace Keelson.Dashboard.Verdicts;

/// <summary>Why something could not be read from the API server, in words for people.</summary>
/// <param name="Code">The HTTP status; 0 without a response.</param>
internal sealed record ReadFailure(int Code, string Text)
{
    /// <summary>The user lacks the right, or the server has no such thing.</summary>
    public bool IsLasting => Code is 403 or 404;

    public static ReadFailure Of(Exception exception) => exception switch
    {
        ApiException { Code: 401 } => new(
            401,
            "the API server no longer accepts your credentials: renew them, and start keelson dashboard again"),
        ApiException refusal => new(refusal.Code, refusal.Message),
        JsonException => new(0, "the API server's response has an unknown form"),
        _ => new(0, exception.GetBaseException() switch
        {
            SocketException { SocketErrorCode: not SocketError.OperationAborted } socket =>
                $"the API server does not respond: {socket.Message}",
            TimeoutException or OperationCanceledException or SocketException =>
                "the API server does not respond in time",
            HttpIOException or IOException { InnerException: null } and not FileNotFoundException =>
                "the API server does not respond: the connection broke",
            _ => $"the call to the API server failed: {exception.Explain().TrimEnd('.')}",
        }),
    };
}
