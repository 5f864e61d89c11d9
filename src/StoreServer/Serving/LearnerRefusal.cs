using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer.Metrics;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// How a learner refuses a call, so that the client tries another member. Clients recognise the refusal by its code
/// too, and 3.6 changed it (etcd, client/v3/retry_interceptor.go).
/// </summary>
internal static class LearnerRefusal
{
    private static readonly Version FailedPreconditionSince = new(3, 6);

    private static readonly RpcStatus LegacyStatus =
        EtcdErrors.NotSupportedForLearner with { Code = StatusCode.Unavailable };

    public static RpcStatus Of(RpcCall call) =>
        Version.TryParse(call.GetMetadata(ClientVersionMetrics.VersionKey), out Version? client)
            && client < FailedPreconditionSince
                ? LegacyStatus
                : EtcdErrors.NotSupportedForLearner;
}
