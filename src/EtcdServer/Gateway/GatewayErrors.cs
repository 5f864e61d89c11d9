using System.Text.Encodings.Web;
using System.Text.Json;
using Keelson.Rpc;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace Keelson.EtcdServer.Gateway;

/// <summary>
/// Errors as JSON. Clients of etcd 3.5 read <c>error</c>, later ones <c>message</c>, so there are both.
/// </summary>
internal static class GatewayErrors
{
    public const string ContentType = "application/json";

    /// <summary>Go escapes only what JSON requires.</summary>
    public static readonly JsonWriterOptions Json =
        new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true };

    public static void Write(RpcStatus status, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("error", status.Message);
        WriteShared(status, json);
        json.WriteEndObject();
    }

    /// <summary>In a stream, clients of etcd 3.5 expect the status codes under other field names.</summary>
    public static void WriteOfStream(RpcStatus status, Utf8JsonWriter json)
    {
        int http = HttpStatusOf(status.Code);
        json.WriteStartObject();
        json.WriteNumber("grpc_code", (int)status.Code);
        json.WriteNumber("http_code", http);
        json.WriteString("http_status", ReasonPhrases.GetReasonPhrase(http));
        WriteShared(status, json);
        json.WriteEndObject();
    }

    /// <summary>The table of grpc-gateway (runtime/errors.go).</summary>
    public static int HttpStatusOf(StatusCode code) => code switch
    {
        StatusCode.OK => StatusCodes.Status200OK,
        StatusCode.Canceled => StatusCodes.Status499ClientClosedRequest,
        StatusCode.InvalidArgument or StatusCode.FailedPrecondition or StatusCode.OutOfRange =>
            StatusCodes.Status400BadRequest,
        StatusCode.DeadlineExceeded => StatusCodes.Status504GatewayTimeout,
        StatusCode.NotFound => StatusCodes.Status404NotFound,
        StatusCode.AlreadyExists or StatusCode.Aborted => StatusCodes.Status409Conflict,
        StatusCode.PermissionDenied => StatusCodes.Status403Forbidden,
        StatusCode.Unauthenticated => StatusCodes.Status401Unauthorized,
        StatusCode.ResourceExhausted => StatusCodes.Status429TooManyRequests,
        StatusCode.Unimplemented => StatusCodes.Status501NotImplemented,
        StatusCode.Unavailable => StatusCodes.Status503ServiceUnavailable,
        _ => StatusCodes.Status500InternalServerError,
    };

    private static void WriteShared(RpcStatus status, Utf8JsonWriter json)
    {
        json.WriteNumber("code", (int)status.Code);
        json.WriteString("message", status.Message);
        json.WriteStartArray("details");
        json.WriteEndArray();
    }
}
