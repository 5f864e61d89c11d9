using System.Collections.Concurrent;
using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Devices.DriverMessages;
using Keelson.NodeAgent.Devices.HealthMessages;
using Keelson.NodeAgent.Devices.PluginMessages;
using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Tests.Devices;

/// <summary>
/// A device plugin for the resource d.io/gpu with the devices a, b and c, of which it prefers the last; or a DRA driver
/// named d.io. Every device is /dev/zero.
/// </summary>
/// <param name="data">The node's folder.</param>
internal sealed class TestPlugin(string data) : IAsyncDisposable, IStreamHandler
{
    public const string Resource = "d.io/gpu";

    private readonly Channel<string> _healthy = Channel.CreateUnbounded<string>();
    private readonly Channel<ReportedDevice> _reports = Channel.CreateUnbounded<ReportedDevice>();
    private RpcServer? _server;

    /// <summary>Such as "allocate a,b" or "prepare NAME".</summary>
    public ConcurrentQueue<string> Calls { get; } = [];

    /// <summary>What the driver responds for each claim; empty for success.</summary>
    public string Error { get; set; } = "";

    public static Task<T> CallAsync<T>(
        string socket, string service, string method, IMessage request, MessageParser<T> parser)
        where T : class, IMessage<T>
    {
        Marshaller<byte[]> bytes = Marshallers.Create(static each => each, static each => each);
        var call = new Method<byte[], T>(MethodType.Unary, service, method, bytes, Marshallers.Create(
            static each => each.ToByteArray(), parser.ParseFrom));
        return new PluginSocket(socket, TimeSpan.FromMinutes(1), TimeProvider.System).CallAsync(
            (channel, options) => channel.CreateCallInvoker().AsyncUnaryCall(
                call, null, options, request.ToByteArray()), default);
    }

    /// <param name="devices">Their one-letter names.</param>
    public void SetHealthy(string devices) => _healthy.Writer.TryWrite(devices);

    /// <summary>Has the driver report on its device "a".</summary>
    public void Report(int health, string message = "", int timeoutSeconds = 0) => _reports.Writer.TryWrite(new()
    {
        Device = new() { Pool = "p", Name = "a" },
        Health = health,
        Message = message,
        TimeoutSeconds = timeoutSeconds,
    });

    public async Task<TestPlugin> StartPluginAsync(string resource = Resource)
    {
        const string Service = "v1beta1.DevicePlugin";
        var router = new Router();
        router.AddServerStream(Service, "ListAndWatch", this);
        Add(router, Service, "GetDevicePluginOptions", Empty.Parser, static _ =>
            new DevicePluginOptions { PreStartRequired = true, GetPreferredAllocationAvailable = true });
        Add(router, Service, "GetPreferredAllocation", PreferredAllocationRequest.Parser, static request =>
            new DevicesOfContainers
            {
                Containers = { new DeviceIds { Ids = { request.Containers[0].Available.OrderDescending() } } },
            });
        Add(router, Service, "Allocate", DevicesOfContainers.Parser, request =>
            new AllocateResponse { Containers = { Allocate(request.Containers[0]) } });
        Add(router, Service, "PreStartContainer", DeviceIds.Parser, request =>
            Record($"start {string.Join(',', request.Ids)}", new Empty()));
        await ServeAsync($"{data}/device-plugins/gpu.sock", router);
        var registration = new RegisterRequest { Version = "v1beta1", Endpoint = "gpu.sock", ResourceName = resource };
        await CallAsync(
            $"{data}/device-plugins/kubelet.sock", "v1beta1.Registration", "Register", registration, Empty.Parser);
        return this;
    }

    public async Task<TestPlugin> StartDriverAsync(string version = "v1")
    {
        string service = $"k8s.io.kubelet.pkg.apis.dra.{version}.DRAPlugin";
        var router = new Router();
        Add(router, "pluginregistration.Registration", "GetInfo", InfoRequest.Parser, _ =>
            new PluginInfo { Type = "DRAPlugin", Name = "d.io", SupportedVersions = { $"{version}.DRAPlugin" } });
        Add(
            router,
            "pluginregistration.Registration",
            "NotifyRegistrationStatus",
            RegistrationStatus.Parser,
            static _ => new Empty());
        Add(router, service, "NodePrepareResources", ClaimsRequest.Parser, request => Record(
            $"prepare {request.Claims[0].Name}",
            new PrepareResponse
            {
                Claims =
                {
                    [request.Claims[0].Uid] =
                        new() { Error = Error, Devices = { Prepared("r", "a"), Prepared("other", "b") } },
                },
            }));
        Add(router, service, "NodeUnprepareResources", ClaimsRequest.Parser, request => Record(
            $"unprepare {request.Claims[0].Name}",
            new UnprepareResponse { Claims = { [request.Claims[0].Uid] = new() { Error = Error } } }));
        if (version == "v1")
        {
            router.AddServerStream(
                "v1alpha1.DRAResourceHealth", "NodeWatchResources", new HealthStream(_reports.Reader));
        }

        await ServeAsync($"{data}/plugins_registry/d.io-reg.sock", router);
        return this;
    }

    public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
    {
        for (string healthy = "abc"; ; healthy = await _healthy.Reader.ReadAsync(call.CancellationToken))
        {
            var list = new ListAndWatchResponse
            {
                Devices =
                {
                    "abc".Select(id =>
                        new PluginDevice { Id = $"{id}", Health = healthy.Contains(id) ? "Healthy" : "Unhealthy" }),
                },
            };
            list.WriteTo(responses.Begin());
            await responses.SendAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.StopAsync(TimeSpan.Zero);
        }

        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _server = null;
    }

    private static DriverDevice Prepared(string request, string name) =>
        new() { RequestNames = { request }, PoolName = "p", DeviceName = name, CdiDeviceIds = { $"d.io/gpu={name}" } };

    private static void Add<TRequest, TResponse>(
        Router router, string service, string method, MessageParser<TRequest> parser, Func<TRequest, TResponse> respond)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        router.AddUnary(service, method, new MessageUnaryHandler<TRequest, TResponse>(
            parser, (_, request) => new(respond(request))));

    private ContainerEdits Allocate(DeviceIds devices) =>
        Record($"allocate {string.Join(',', devices.Ids)}", new ContainerEdits
        {
            Envs = { ["GPUS"] = string.Join(',', devices.Ids) },
            Devices =
        {
            devices.Ids.Select(static id =>
                new DeviceSpec { HostPath = "/dev/zero", ContainerPath = $"/dev/gpu-{id}", Permissions = "rw" }),
        },
        });

    private T Record<T>(string call, T response)
    {
        Calls.Enqueue(call);
        return response;
    }

    private async Task ServeAsync(string socket, Router router)
    {
        _server = new RpcServer(new RpcServerOptions { Listen = [ListenAddress.Unix(socket)] }, router);
        await _server.StartAsync();
    }

    private sealed class HealthStream(ChannelReader<ReportedDevice> reports) : IStreamHandler
    {
        public async ValueTask<RpcStatus> HandleAsync(RpcCall call, IMessageReader requests, IMessageWriter responses)
        {
            while (true)
            {
                new HealthReport { Devices = { await reports.ReadAsync(call.CancellationToken) } }.WriteTo(
                    responses.Begin());
                await responses.SendAsync();
            }
        }
    }
}
