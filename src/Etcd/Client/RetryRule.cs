namespace Keelson.Etcd.Client;

/// <summary>When a failed call is retried automatically (etcd clientv3, retry_interceptor.go).</summary>
public enum RetryRule
{
    /// <summary>
    /// For writes: only if the client did not connect, so that the server cannot have executed the call.
    /// </summary>
    IfNeverSent = 0,

    /// <summary>For reads: whenever the status is Unavailable.</summary>
    IfUnavailable = 1,

    Never = 2,
}
