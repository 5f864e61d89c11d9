using Google.Protobuf;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Devices;
using Keelson.NodeAgent.Devices.ListerMessages;
using Keelson.NodeAgent.Devices.PluginMessages;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;
using Keelson.NodeAgent.Workers;
using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Serving;

/// <summary>
/// The two sockets that a kubelet has for devices: one where device plugins register, and one where monitoring agents
/// ask which container has which (kubernetes, pkg/kubelet/apis/podresources).
/// </summary>
internal sealed class DeviceSockets(AgentContext agent, PodWorkers workers)
{
    private const string SocketName = "kubelet.sock";

    private readonly KubeletPaths _paths = new(agent.Settings.DataDirectory);

    public async Task ServeRegistrationAsync(CancellationToken stop)
    {
        // A plugin registers anew when its socket has gone.
        foreach (string socket in Directory.EnumerateFiles(_paths.DevicePlugins)
            .Where(static path => NativeFiles.TypeOf(path) == FileType.Socket))
        {
            File.Delete(socket);
        }

        var router = new Router();
        router.AddUnary(
            "v1beta1.Registration", "Register", new MessageUnaryHandler<RegisterRequest, Empty>(
                RegisterRequest.Parser, RegisterAsync));
        await ServeAsync(_paths.DevicePlugins, router, stop);
    }

    public Task ServePodResourcesAsync(CancellationToken stop)
    {
        var router = new Router();
        Add("List", Empty.Parser, _ =>
            new RpcResult<ListResponse>(new ListResponse { Pods = { ActivePods().Select(Describe) } }));
        Add("GetAllocatableResources", Empty.Parser, _ => new RpcResult<AllocatableResponse>(ListAllocatable()));
        Add("Get", GetRequest.Parser, Get);
        return ServeAsync(_paths.PodResources, router, stop);

        void Add<TRequest, TResponse>(
            string method, MessageParser<TRequest> parser, Func<TRequest, RpcResult<TResponse>> respond)
            where TRequest : class, IMessage<TRequest>
            where TResponse : class, IMessage<TResponse> => router.AddUnary(
                "v1.PodResourcesLister", method, new MessageUnaryHandler<TRequest, TResponse>(
                    parser, (_, request) => new(respond(request))));
    }

    /// <summary>A Unix socket address is limited to 107 bytes, and the node's folder may take most of them.</summary>
    private static async Task ServeAsync(string folder, Router router, CancellationToken stop)
    {
        int file = NativeFiles.OpenName(folder);
        try
        {
            string path = Path.Combine(file < 0 ? folder : NativeFiles.PathOf(file), SocketName);
            await using var server = new RpcServer(
                new RpcServerOptions { Listen = [ListenAddress.Unix(path)] }, router);
            await server.StartAsync(stop);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        }
        finally
        {
            _ = NativeFiles.Close(file);
        }
    }

    private static ListedClaim Describe(DeviceRecord.Claim claim) => new()
    {
        ClaimName = claim.Name,
        ClaimNamespace = claim.Namespace,
        Devices = { claim.Devices.Select(Describe) },
    };

    private static ClaimDevice Describe(DeviceRecord.Device device)
    {
        var described = new ClaimDevice
        {
            DriverName = device.Driver,
            PoolName = device.Pool,
            DeviceName = device.Name,
            CdiDevices = { device.Cdi.Select(static name => new CdiDevice { Name = name }) },
        };
        if (device.Share is not null)
        {
            described.ShareId = device.Share;
        }

        return described;
    }

    private async ValueTask<RpcResult<Empty>> RegisterAsync(RpcCall call, RegisterRequest request)
    {
        if ((DevicePlugins.Validate(request.ResourceName, [request.Version])
            ?? (PathSegment.IsValid(request.Endpoint)
                ? null
                : $"the endpoint \"{request.Endpoint}\" is not the name of a socket"))
            is { } error)
        {
            return new RpcStatus(StatusCode.Unknown, error);
        }

        await agent.Devices.Plugins.AddAsync(
            request.ResourceName, PathSegment.Of(request.Endpoint).In(_paths.DevicePlugins));
        return new Empty();
    }

    private IEnumerable<Pod> ActivePods() => workers.List()
        .Where(static worker => !worker.HasFinished && !worker.IsDeleted).Select(static worker => worker.Pod);

    private RpcResult<GetResponse> Get(GetRequest request) =>
        ActivePods().FirstOrDefault(
            pod => (pod.Metadata.Namespace, pod.Metadata.Name) == (request.PodNamespace, request.PodName)) is { } found
            ? new GetResponse { Pod = Describe(found) }
            : new RpcStatus(
                StatusCode.NotFound, $"pod {request.PodName} in namespace {request.PodNamespace} not found");

    private AllocatableResponse ListAllocatable() => new()
    {
        Devices = { agent.Devices.Plugins.Connected.SelectMany(each => Describe(each.Resource, each.Plugin.Healthy)) },
    };

    private ListedPod Describe(Pod pod) => new()
    {
        Name = pod.Metadata.Name,
        Namespace = pod.Metadata.Namespace,
        Containers =
        {
            from container in ContainerRules.LongRunningOf(pod.Spec)
            let devices = agent.Devices.Of(pod, container)
            select new ListedContainer
            {
                Name = container.Name,
                Devices = { devices.Assignments.SelectMany(each => Describe(each.Resource, each.Ids)) },
                DynamicResources = { devices.Claims.Select(Describe) },
            },
        },
    };

    /// <summary>One entry for each device, as the kubelet has them.</summary>
    private IEnumerable<ResourceDevices> Describe(string resource, IEnumerable<string> ids)
    {
        var topologies = agent.Devices.Plugins.Connected.Where(each => each.Resource == resource)
            .SelectMany(static each => each.Plugin.Devices).ToDictionary(
                static device => device.Id, static device => device.Topology);
        return ids.Select(id => new ResourceDevices
        {
            ResourceName = resource,
            DeviceIds = { id },
            Topology = topologies.GetValueOrDefault(id),
        });
    }
}
