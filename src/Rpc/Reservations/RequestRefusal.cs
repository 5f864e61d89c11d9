using Microsoft.AspNetCore.Http;

namespace Keelson.Rpc.Reservations;

/// <summary>How a request fails for which there is no <see cref="RequestMemory"/>. It was not handled.</summary>
internal static class RequestRefusal
{
    /// <summary>etcd's response when it is overloaded, which clients know by its text.</summary>
    public static readonly RpcStatus OfCall = new(StatusCode.Unknown, "etcdserver: too many requests");

    /// <summary>With this code, etcd's client resumes its watches (client/v3, client.go: isHaltErr).</summary>
    public static readonly RpcStatus OfStream = OfCall with { Code = StatusCode.Unavailable };

    /// <summary>What a read of the body throws, as for Kestrel's own limits.</summary>
    public static BadHttpRequestException OfRead() => new(
        "too many requests: other requests are using the server's memory for them, so try again later",
        StatusCodes.Status429TooManyRequests);

    public static bool IsCause(Exception exception) =>
        exception is BadHttpRequestException { StatusCode: StatusCodes.Status429TooManyRequests };
}
