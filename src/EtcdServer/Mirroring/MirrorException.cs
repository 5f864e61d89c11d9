using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>A mirror cannot go on: a server refused a call, was not reached, or holds something unexpected.</summary>
public sealed class MirrorException : IOException
{
    public MirrorException(string message)
        : base(message)
    {
    }

    public MirrorException()
    {
    }

    public MirrorException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Whether it is worth trying again: the mirror goes on where it stopped.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Reports a failed call.</summary>
    /// <param name="server">Which side it is.</param>
    /// <param name="status">The status of the call.</param>
    internal static MirrorException Of(string server, RpcStatus status) =>
        new($"{server}: {status.Message ?? status.Code.ToString()}{Advise(status)}")
        {
            IsTransient = IsRetryable(status),
        };

    private static bool IsRetryable(RpcStatus status) =>
        status == EtcdErrors.AuthRevisionOld || status == EtcdErrors.Compacted || status.Code
        is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Canceled or StatusCode.Aborted
            or StatusCode.Unknown or StatusCode.Internal or StatusCode.ResourceExhausted or StatusCode.NotFound
            or StatusCode.Unauthenticated;

    private static string Advise(RpcStatus status) => status switch
    {
        _ when status == EtcdErrors.NoSpace =>
            "; free space there or raise --quota-backend-bytes, then `etcdctl alarm disarm`",
        _ when status == EtcdErrors.RequestTooLarge => "; start that server with a larger --max-request-bytes",
        _ when status == EtcdErrors.TooManyOperations => "; lower --max-txn-ops",
        _ when status == EtcdErrors.UserNameIsEmpty => "; it requires authentication",
        _ when status == EtcdErrors.PermissionDenied => "; the user needs the role root, or these keys",
        _ => "",
    };
}
