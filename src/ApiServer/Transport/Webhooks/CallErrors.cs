using System.Net.Sockets;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>
/// Why a call failed, worded as in Go: installers retry while they see these messages, and troubleshooting guides are
/// organized by them.
/// </summary>
internal static class CallErrors
{
    public static string Of(Exception exception) => exception.GetBaseException() switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } =>
            $"dial tcp{AuthorityIn(exception)}: connect: connection refused",
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.TryAgain } =>
            $"dial tcp{AuthorityIn(exception)}: no such host",
        SocketException { SocketErrorCode: SocketError.HostUnreachable } =>
            $"dial tcp{AuthorityIn(exception)}: connect: no route to host",
        TimeoutException or OperationCanceledException => "dial tcp: i/o timeout",
        HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded } => "EOF",
        var cause => cause.Message,
    };

    /// <summary>Null unless the body is the Status of a failure (client-go, rest/request.go: Result.Error).</summary>
    public static string? MessageIn(ReadOnlySpan<byte> body)
    {
        try
        {
            return TypeMeta.Read(body).Kind == Status.Definition.Name
                && ObjectJson.Read(Status.Definition, body) is Status { StatusValue: "Failure" } status
                    ? status.Message
                    : null;
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    /// <summary>apimachinery, pkg/api/errors: NewGenericServerResponse.</summary>
    public static string Of(int code, string body) => code switch
    {
        400 => "the server rejected our request for an unknown reason",
        401 => "the server has asked for the client to provide credentials",
        403 or 415 when body.Length > 0 => body,
        404 => "the server could not find the requested resource",
        405 => "the server does not allow this method on the requested resource",
        406 => body is "" or "unknown"
            ? "the server was unable to respond with a content type that the client supports"
            : body,
        409 => "the server reported a conflict",
        422 => "the server rejected our request due to an error in our request",
        429 => "the server has received too many requests and has asked us to try again later",
        503 => "the server is currently unable to handle the request",
        504 => "the server was unable to return a response in the time allotted, but may still be processing the "
            + "request",
        >= 500 => $"an error on the server ({GoStrings.Quote(body)}) has prevented the request from succeeding",
        _ => $"the server responded with the status code {code} but did not return more information",
    };

    /// <summary>apiserver, pkg/util/proxy: ResolveEndpoint.</summary>
    public static string Of(ServiceReference service, ResolvedService? endpoints) => endpoints?.Reason switch
    {
        null => $"service \"{service.Name}\" cannot be read from the store",
        ResolvedService.NoService => $"service \"{service.Name}\" not found",
        ResolvedService.NoPort => $"no service port {service.Port} found for service \"{service.Name}\"",
        _ => $"no endpoints available for service \"{service.Name}\"",
    };

    /// <summary>.NET ends its message with host and port in brackets.</summary>
    private static string AuthorityIn(Exception exception) =>
        exception.Message is [.., ')'] text && text.LastIndexOf('(') is >= 0 and var start
            ? $" {text[(start + 1)..^1]}"
            : "";
}
