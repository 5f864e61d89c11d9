using System.Net.Sockets;
using Grpc.Core;
using Keelson.Base.Net;
using Keelson.Store;

namespace Keelson.Remote.Calls;

/// <summary>
/// What the status of a failed call means. The texts are a part of etcd's protocol (etcd 3.5,
/// api/v3rpc/rpctypes/error.go).
/// </summary>
internal static class RemoteErrors
{
    public const string NoUsers = "etcdserver: authentication is not enabled";

    private const string Busy = "etcdserver: too many requests";

    /// <summary>The server has not processed the stream (RFC 9113, 8.7).</summary>
    private const int RefusedStream = 7;

    /// <summary>Whether the call was not executed, and will be with a new token.</summary>
    public static bool NeedsSignIn(string text) => text is "etcdserver: invalid auth token"
        or "etcdserver: user name is empty" or "etcdserver: revision of auth store is old";

    /// <summary>
    /// Whether a write can be sent again. A member says "no leader" before it executes a call that demands a leader
    /// (etcd 3.5, api/v3rpc/interceptor.go), and "too many requests" before it proposes one (v3_server.go).
    /// </summary>
    public static bool WasNotExecuted(Status status) =>
        status.Detail is "etcdserver: no leader" or "etcdserver: rpc not supported for learner" or Busy
        || status.DebugException is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError
                or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError,
        }
        || status.DebugException?.GetBaseException() is HttpProtocolException { ErrorCode: RefusedStream };

    /// <summary>Whether another server, or this one later, may respond.</summary>
    public static bool IsOutage(Status status) =>
        status.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Cancelled
        || status.DebugException is HttpRequestException or IOException or SocketException or ObjectDisposedException
        // etcd passes Go's errors of a context on without a code.
        || status.Detail is "context deadline exceeded" or "context canceled"
        || WasNotExecuted(status);

    public static StoreException ToException(Status status, RemoteServer server)
    {
        StoreError error = ErrorOf(status);
        bool needsDetail = error is StoreError.TimedOut or StoreError.PermissionDenied or StoreError.Unknown
            or StoreError.RequestTooLarge or StoreError.AnswerTooLarge or StoreError.NoSpace;
        string detail = $"{StoreDialer.NameOf(server.Address)}: {server.Describe(status)}";
        if (error == StoreError.NoSpace)
        {
            detail += ". Its quota or its disk is full: delete and compact, and end any alarm with etcdctl";
        }
        else if (error == StoreError.AnswerTooLarge)
        {
            detail += $" (this client's own limit is {nameof(RemoteStoreOptions.ResponseBytesMax)})";
        }

        return new StoreException(error, needsDetail ? new IOException(detail, status.DebugException) : null);
    }

    private static StoreError ErrorOf(Status status) => status.Detail switch
    {
        "etcdserver: key is not provided" => StoreError.EmptyKey,
        "etcdserver: key not found" => StoreError.KeyNotFound,
        "etcdserver: too many operations in txn request" => StoreError.TooManyOperations,
        "etcdserver: duplicate key given in txn request" => StoreError.DuplicateKey,
        "etcdserver: request is too large" => StoreError.RequestTooLarge,
        "etcdserver: mvcc: required revision has been compacted" => StoreError.Compacted,
        "etcdserver: mvcc: required revision is a future revision" => StoreError.FutureRevision,
        "etcdserver: mvcc: database space exceeded" => StoreError.NoSpace,
        "etcdserver: requested lease not found" => StoreError.LeaseNotFound,
        "etcdserver: lease already exists" => StoreError.LeaseExists,
        "etcdserver: too large lease TTL" => StoreError.LeaseTtlTooLarge,
        "etcdserver: corrupt cluster" => StoreError.Corrupt,
        "etcdserver: permission denied" => StoreError.PermissionDenied,
        "etcdserver: authentication failed, invalid user ID or password" => StoreError.PermissionDenied,
        Busy => StoreError.TooManyRequests,
        _ when NeedsSignIn(status.Detail) => StoreError.PermissionDenied,
        _ when IsOutage(status) => StoreError.TimedOut,
        _ when status.Detail.StartsWith("grpc: received message larger", StringComparison.Ordinal) =>
            StoreError.RequestTooLarge,
        // etcd's grpc-proxy passes on the refusal of its own client. In grpc-go, a client's text lacks the prefix
        // "grpc:" (stream.go) that a server gives to the refusal of a response (server.go).
        _ when status.Detail.StartsWith("trying to send message larger", StringComparison.Ordinal) =>
            StoreError.RequestTooLarge,
        _ when status.StatusCode == StatusCode.ResourceExhausted => StoreError.AnswerTooLarge,
        _ => StoreError.Unknown,
    };
}
