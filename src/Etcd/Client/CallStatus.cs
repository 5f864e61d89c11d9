using System.Net.Sockets;
using Grpc.Core;
using GrpcCode = Grpc.Core.StatusCode;
using StatusCode = Keelson.Rpc.StatusCode;

namespace Keelson.Etcd.Client;

/// <summary>Converts exceptions of the gRPC library to the status of the call.</summary>
public static class CallStatus
{
    public static RpcStatus Of(RpcException exception) => exception.Status switch
    {
        { DebugException: OperationCanceledException, StatusCode: GrpcCode.Cancelled } => RpcStatus.Canceled,
        { Detail: "Call canceled by the client." } => RpcStatus.Canceled,
        { StatusCode: GrpcCode.DeadlineExceeded, Detail: "" } => RpcStatus.DeadlineExceeded,
        { DebugException: HttpRequestException or IOException or SocketException } status =>
            OfConnection(status.DebugException),
        var status => new RpcStatus((StatusCode)status.StatusCode, status.Detail),
    };

    /// <summary>
    /// Sends a message of a streaming call. Returns false if the call has ended; reading its response returns the
    /// status. Depending on where the call stands, the library (2.85) throws its own exception or the one of
    /// <see cref="HttpClient"/>, as when the server shuts down before it has read the message.
    /// </summary>
    public static async ValueTask<bool> TrySendAsync<T>(IAsyncStreamWriter<T> requests, T request)
    {
        try
        {
            await requests.WriteAsync(request);
            return true;
        }
        catch (Exception exception) when (
            exception is RpcException or HttpRequestException or IOException or InvalidOperationException)
        {
            return false;
        }
    }

    internal static RpcStatus OfConnection(Exception exception) =>
        new(CodeOf(exception), $"connection error: {ReasonOf(exception)}");

    /// <summary>True if the client could not connect, so that the server cannot have executed the call.</summary>
    internal static bool WasNeverSent(RpcException exception) => NeverConnected(exception.Status.DebugException);

    internal static bool NeverConnected(Exception? exception) => exception is HttpRequestException
    {
        HttpRequestError: HttpRequestError.ConnectionError
            or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError
    };

    /// <summary>
    /// Converts HTTP/2 error codes to status codes (gRPC, "HTTP2 Transport Mapping, Errors"). The gRPC library (2.85)
    /// reports most connection errors as Internal, but etcd's clients try another server only after Unavailable. .NET
    /// reports NO_ERROR if the server shut down gracefully (GOAWAY) and did not process the call, so this is also
    /// Unavailable.
    /// </summary>
    private static StatusCode CodeOf(Exception exception) =>
        (exception as HttpProtocolException ?? exception.InnerException as HttpProtocolException)?.ErrorCode switch
        {
            null or 0 or 7 => StatusCode.Unavailable,
            8 => StatusCode.Canceled,
            11 => StatusCode.ResourceExhausted,
            12 => StatusCode.PermissionDenied,
            _ => StatusCode.Internal,
        };

    /// <summary>
    /// Returns the message of the innermost exception, which names the cause. For socket errors it returns the message
    /// of the outer exception, because only this one contains the address.
    /// </summary>
    private static string ReasonOf(Exception exception) => exception switch
    {
        { InnerException: SocketException } => exception.Message,
        _ when WasClosed(exception) =>
            "the server closed the connection: its log says why, for example that it expects https:// or a client's "
            + "certificate",
        HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            when IsPlainText(exception.GetBaseException()) =>
            "the server does not respond with TLS: https:// may have to be http://",
        _ => exception.GetBaseException().Message,
    };

    /// <summary>
    /// A server that expects TLS closes plain connections. One that refuses or requires a client certificate closes the
    /// connection after the handshake, and .NET reports only that the stream is gone. If the server closes before
    /// the client has written its request, that write fails instead.
    /// </summary>
    private static bool WasClosed(Exception exception) =>
        exception.GetBaseException() is ObjectDisposedException
            or HttpIOException { HttpRequestError: HttpRequestError.ResponseEnded }
            or SocketException { SocketErrorCode: SocketError.Shutdown or SocketError.ConnectionReset }
        || exception.Message.Contains("did not complete the HTTP/2 handshake", StringComparison.Ordinal);

    /// <summary>
    /// Whether the server does not speak TLS. Other handshake errors say what is wrong with a certificate.
    /// </summary>
    private static bool IsPlainText(Exception error) =>
        error is IOException || error.Message.StartsWith("Cannot determine the frame size", StringComparison.Ordinal);
}
