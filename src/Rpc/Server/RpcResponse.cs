using Keelson.Rpc.Framing;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>
/// Writes the end of a call. If no message was sent, the status is in the headers of an otherwise empty response
/// (Trailers-Only), and otherwise in the trailers.
/// </summary>
internal static class RpcResponse
{
    public const string ContentType = "application/grpc";

    // Error codes of HTTP/2 (RFC 9113, section 7).
    private const int InternalError = 2;
    private const int CancelError = 8;

    public static void EndUnary(RpcExchange exchange, RpcStatus status)
    {
        IFeatureCollection features = exchange.Features;
        if (status.IsOK)
        {
            exchange.SetContentType();
            exchange.Output.End();
            exchange.Call.Trailers.Trailers.GrpcStatus = "0";
            return;
        }

        if (exchange.Output.IsCommitted)
        {
            // Part of the message was sent. Only a reset tells the client that it is incomplete.
            features.GetRequiredFeature<IHttpResetFeature>().Reset(InternalError);
            return;
        }

        exchange.Output.Discard();
        Refuse(features, status);
    }

    public static void EndStream(RpcExchange exchange, RpcStatus status, bool isParked)
    {
        IFeatureCollection features = exchange.Features;
        if (isParked)
        {
            // Trailers would wait behind a message that the client does not read.
            features.GetRequiredFeature<IHttpResetFeature>().Reset(CancelError);
        }
        else if (exchange.Output.IsCommitted)
        {
            // Only a reset ends a message halfway. grpc-go reports that code as Internal, after which etcd's client
            // resumes its watches (client/v3, client.go: isHaltErr).
            features.GetRequiredFeature<IHttpResetFeature>().Reset(InternalError);
        }
        else if (exchange.Call.Response.HasStarted)
        {
            Write(exchange.Call.Trailers.Trailers, status);
        }
        else
        {
            Refuse(features, status);
        }
    }

    /// <summary>Sends the status in a Trailers-Only response.</summary>
    public static void Refuse(IFeatureCollection features, RpcStatus status)
    {
        IHeaderDictionary headers = features.GetRequiredFeature<IHttpResponseFeature>().Headers;
        headers.ContentType = ContentType;
        if (status.Code == StatusCode.Unimplemented)
        {
            headers.GrpcAcceptEncoding = "identity,gzip";
        }

        Write(headers, status);
    }

    private static void Write(IHeaderDictionary target, RpcStatus status)
    {
        target.GrpcStatus = status.IsOK ? "0" : ((int)status.Code).ToString(CultureInfo.InvariantCulture);
        if (!string.IsNullOrEmpty(status.Message))
        {
            target.GrpcMessage = GrpcMessageText.Encode(status.Message);
        }
    }
}
