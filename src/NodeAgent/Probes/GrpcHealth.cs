using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Keelson.Base.Net;
using Keelson.Rpc.Health;

namespace Keelson.NodeAgent.Probes;

/// <summary>Asks a container's gRPC health service (kubernetes, pkg/probe/grpc/grpc.go).</summary>
internal static class GrpcHealth
{
    private static readonly Method<HealthCheckRequest, HealthCheckResponse> Check = new(
        MethodType.Unary,
        "grpc.health.v1.Health",
        "Check",
        Marshallers.Create(static request => request.ToByteArray(), HealthCheckRequest.Parser.ParseFrom),
        Marshallers.Create(static response => response.ToByteArray(), HealthCheckResponse.Parser.ParseFrom));

    public static async Task<ProbeAnswer> ProbeAsync(
        ProbeTarget target, GRPCAction grpc, int timeoutSeconds, CancellationToken cancellation)
    {
        string address = ProbeErrors.AddressOf(target.Address, grpc.Port);
        // A proxy in the agent's environment is not the way to a pod.
        using SocketsHttpHandler handler = new SocketsHttpHandler { AllowAutoRedirect = false }.DialDirectly();
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{address}", new() { HttpHandler = handler });
        try
        {
            HealthCheckResponse response = await channel.CreateCallInvoker().AsyncUnaryCall(
                Check,
                null,
                new CallOptions(cancellationToken: cancellation),
                new HealthCheckRequest { Service = grpc.Service ?? "" });
            return response.Status == HealthCheckResponse.Types.ServingStatus.Serving
                ? new ProbeAnswer(true)
                : new ProbeAnswer(false, $"service unhealthy (responded with \"{NameOf(response.Status)}\")");
        }
        catch (RpcException exception) when (!cancellation.IsCancellationRequested)
        {
            return new ProbeAnswer(false, exception.Status switch
            {
                { StatusCode: StatusCode.Unimplemented } =>
                    "error: this server does not implement the grpc health protocol (grpc.health.v1.Health): "
                    + exception.Status.Detail,
                { StatusCode: StatusCode.Unavailable, DebugException: not null } => string.Create(
                    CultureInfo.InvariantCulture,
                    $"timeout: failed to connect service \"{address}\" within {timeoutSeconds}s: "
                    + $"context deadline exceeded"),
                _ => $"error: health rpc probe failed: {exception.Status.Detail}",
            });
        }
        catch (RpcException exception)
        {
            throw new OperationCanceledException(exception.Message, exception, cancellation);
        }
    }

    private static string NameOf(HealthCheckResponse.Types.ServingStatus status) => status switch
    {
        HealthCheckResponse.Types.ServingStatus.NotServing => "NOT_SERVING",
        HealthCheckResponse.Types.ServingStatus.ServiceUnknown => "SERVICE_UNKNOWN",
        _ => "UNKNOWN",
    };
}
