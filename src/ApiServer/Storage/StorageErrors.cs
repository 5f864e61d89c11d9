using Keelson.ApiServer.Requests;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.Storage;

/// <summary>Translates the store's errors to those of the Kubernetes API.</summary>
internal static class StorageErrors
{
    /// <summary>
    /// The error of a failed write. Clients automatically retry errors with a Retry-After header, even creations, so
    /// only writes that certainly did not happen have one.
    /// </summary>
    public static StatusError OfWrite(RpcStatus status)
    {
        StatusError error = Of(status);
        bool isRefused = status == EtcdErrors.TooManyRequests || status == EtcdErrors.LeaseNotFound;
        return error.RetryAfterSeconds == 0 || isRefused
            ? error
            : StatusErrors.Unclassified(error.Message);
    }

    public static StatusError Of(RpcStatus status)
    {
        if (status == EtcdErrors.Compacted)
        {
            return StatusErrors.Expired("The resourceVersion for the provided list is too old.");
        }

        if (status == EtcdErrors.FutureRevision)
        {
            return StatusErrors.VersionTooLarge;
        }

        if (status == EtcdErrors.RequestTooLarge)
        {
            return StatusErrors.TooLarge(0) with { Message = "the object exceeds the store's size limit" };
        }

        return status.Code switch
        {
            StatusCode.DeadlineExceeded or StatusCode.Canceled =>
                StatusErrors.Timeout($"the store did not respond in time: {status.Message}"),
            _ => StatusErrors.Unavailable($"the store is unavailable: {status.Message}"),
        };
    }
}
