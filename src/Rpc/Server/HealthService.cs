using Keelson.Rpc.Health;

namespace Keelson.Rpc.Server;

/// <summary>
/// The gRPC health service. The empty service name stands for the whole server. For an unknown name, Check returns
/// NotFound, while Watch reports it and continues (gRPC health checking protocol).
/// </summary>
public sealed class HealthService
{
    private static readonly RpcStatus ServerStopped = new(StatusCode.Unavailable, "etcdserver: server stopped");

    private const string Name = "grpc.health.v1.Health";

    private readonly Lock _gate = new();
    private readonly Dictionary<string, HealthCheckResponse.Types.ServingStatus> _statuses = [];
    private TaskCompletionSource _changed = NewSignal();
    private bool _stopped;

    public void AddTo(Router router)
    {
        router.AddUnary(Name, "Check", new MessageUnaryHandler<HealthCheckRequest, HealthCheckResponse>(
            HealthCheckRequest.Parser, (_, request) => new ValueTask<RpcResult<HealthCheckResponse>>(Check(request))));
        router.AddServerStream(Name, "Watch", new MessageServerStreamHandler<HealthCheckRequest>(
            HealthCheckRequest.Parser, WatchAsync));
    }

    public void Set(string service, HealthCheckResponse.Types.ServingStatus status)
    {
        TaskCompletionSource changed;
        lock (_gate)
        {
            _statuses[service] = status;
            changed = _changed;
            _changed = NewSignal();
        }

        changed.SetResult();
    }

    /// <summary>
    /// Reports to all watchers that the server is stopping and ends their streams, which would delay the stop.
    /// </summary>
    public void Stop()
    {
        TaskCompletionSource changed;
        lock (_gate)
        {
            _stopped = true;
            foreach (string service in _statuses.Keys)
            {
                _statuses[service] = HealthCheckResponse.Types.ServingStatus.NotServing;
            }

            changed = _changed;
            _changed = NewSignal();
        }

        changed.SetResult();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private RpcResult<HealthCheckResponse> Check(HealthCheckRequest request)
    {
        lock (_gate)
        {
            return _statuses.TryGetValue(request.Service, out HealthCheckResponse.Types.ServingStatus status)
                ? new HealthCheckResponse { Status = status }
                : new RpcStatus(StatusCode.NotFound, "unknown service");
        }
    }

    private async ValueTask<RpcStatus> WatchAsync(RpcCall call, HealthCheckRequest request, IMessageWriter responses)
    {
        HealthCheckResponse.Types.ServingStatus? sent = null;
        while (true)
        {
            HealthCheckResponse.Types.ServingStatus current;
            Task changed;
            bool stopped;
            lock (_gate)
            {
                current = _statuses.GetValueOrDefault(
                    request.Service, HealthCheckResponse.Types.ServingStatus.ServiceUnknown);
                changed = _changed.Task;
                stopped = _stopped;
            }

            if (current != sent && !await responses.SendAsync(new HealthCheckResponse { Status = current }))
            {
                return call.CancellationStatus;
            }

            if (stopped)
            {
                return ServerStopped;
            }

            sent = current;
            await changed.WaitAsync(call.CancellationToken);
        }
    }
}
