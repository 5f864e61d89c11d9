using Grpc.Core;

namespace Keelson.NodeAgent.Csi;

/// <summary>A call to a plugin has failed. The text is that of Go's gRPC, which users know from events.</summary>
internal sealed class DriverException(StatusCode code, string detail)
    : IOException($"rpc error: code = {code} desc = {detail}")
{
    public StatusCode Code => code;

    /// <summary>
    /// The operation has definitely failed and is not still in progress (kubernetes, pkg/volume/csi/csi_client.go:
    /// isFinalError).
    /// </summary>
    public bool IsFinal => code is not (StatusCode.Cancelled or StatusCode.DeadlineExceeded or StatusCode.Unavailable
        or StatusCode.ResourceExhausted or StatusCode.Aborted);
}
