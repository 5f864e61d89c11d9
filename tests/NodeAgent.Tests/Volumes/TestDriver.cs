using System.Collections.Concurrent;
using Google.Protobuf;
using Keelson.NodeAgent.Csi.Messages;
using Keelson.NodeAgent.Files;
using Keelson.Rpc;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Tests.Volumes;

/// <summary>
/// A small CSI driver and its registrar. A volume is a folder, or in block mode the device that its handle names. It
/// behaves as one in a container does: the node's folder is /var/lib/kubelet to it.
/// </summary>
internal sealed class TestDriver(string name, string data) : IAsyncDisposable
{
    private const string Kubelet = "/var/lib/kubelet";

    private readonly ConcurrentQueue<(string Method, IMessage Request)> _calls = [];
    private RpcServer? _server;

    public string Name => name;

    public NodeCall[] Capabilities { get; set; } = [NodeCall.StageUnstageVolume, NodeCall.ExpandVolume];

    public int VolumesMax { get; set; } = 9;

    public string Zone { get; init; } = "north";

    public string Version { get; init; } = "1.0.0";

    /// <summary>By method, what it answers instead of working. With DeadlineExceeded it never answers.</summary>
    public ConcurrentDictionary<string, StatusCode> Errors { get; } = [];

    /// <summary>The calls that change a volume, without "Node" and "Volume".</summary>
    public string CallSequence => string.Join(' ', _calls.Select(static call => call.Method)
        .Where(static item => item.EndsWith("Volume")).Select(static item => item[4..^6]));

    public T[] Requests<T>() => [.. _calls.Select(static call => call.Request).OfType<T>()];

    public string FolderOf(string handle) =>
        Directory.CreateDirectory(Path.Combine(data, "..", "disks", handle)).FullName;

    public async Task<TestDriver> StartAsync()
    {
        var router = new Router();
        AddRegistrar(router);
        AddNode(router);
        string folder = Directory.CreateDirectory(Path.Combine(data, "plugins", name)).FullName;
        ListenAddress[] sockets =
        [
            ListenAddress.Unix(Path.Combine(folder, "csi.sock")),
            ListenAddress.Unix(Path.Combine(data, "plugins_registry", $"{name}-reg.sock")),
        ];
        _server = new RpcServer(new RpcServerOptions { Listen = sockets }, router);
        await _server.StartAsync();
        return this;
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
        File.Delete(Path.Combine(data, "plugins_registry", $"{name}-reg.sock"));
    }

    private void AddRegistrar(Router router)
    {
        const string Service = "pluginregistration.Registration";
        Add(router, Service, "GetInfo", InfoRequest.Parser, _ => new PluginInfo
        {
            Type = "CSIPlugin",
            Name = name,
            Endpoint = $"{Kubelet}/plugins/{name}/csi.sock",
            SupportedVersions = { Version },
        });
        Add(router, Service, "NotifyRegistrationStatus", RegistrationStatus.Parser, static _ => new NoFields());
    }

    private void AddNode(Router router)
    {
        const string Service = "csi.v1.Node";
        Add(router, Service, "NodeGetInfo", NoFields.Parser, _ => new NodeGetInfoResponse
        {
            NodeId = "berth-1",
            MaxVolumesPerNode = VolumesMax,
            AccessibleTopology = new Topology { Segments = { ["hold.example/zone"] = Zone } },
        });
        Add(router, Service, "NodeGetCapabilities", NoFields.Parser, _ => new NodeGetCapabilitiesResponse
        {
            Capabilities =
                { Capabilities.Select(static call => new NodeServiceCapability { Rpc = new() { Type = call } }) },
        });
        Add(router, Service, "NodeStageVolume", NodeStageVolumeRequest.Parser, request => request.VolumeCapability.Mount
            is null
            ? new NoFields() : Bind(FolderOf(request.VolumeId), request.StagingTargetPath));
        Add(router, Service, "NodePublishVolume", NodePublishVolumeRequest.Parser, request => Bind(
            request.VolumeCapability.Mount is null ? request.VolumeId
                : request.StagingTargetPath.Length > 0 ? Real(request.StagingTargetPath)
                : FolderOf(request.VolumeId),
            request.TargetPath));
        Add(router, Service, "NodeUnpublishVolume", NodeUnpublishVolumeRequest.Parser, request =>
            Unbind(request.TargetPath));
        Add(router, Service, "NodeUnstageVolume", NodeUnstageVolumeRequest.Parser,
            request => Unbind(request.StagingTargetPath));
        Add(router, Service, "NodeExpandVolume", NodeExpandVolumeRequest.Parser, static _ => new NoFields());
    }

    private string Real(string path) =>
        path.StartsWith(Kubelet) ? data + path[Kubelet.Length..] : throw new IOException($"{path} is not mounted here");

    private NoFields Bind(string source, string target)
    {
        target = Real(target);
        if (!NativeFiles.AreSame(source, target))
        {
            if (Directory.Exists(source))
            {
                Directory.CreateDirectory(target);
            }
            else
            {
                File.WriteAllBytes(target, []);
            }

            NativeFiles.MountBind(source, target);
        }

        return new NoFields();
    }

    private NoFields Unbind(string target)
    {
        NativeFiles.Unmount(Real(target));
        return new NoFields();
    }

    private void Add<TRequest, TResponse>(
        Router router,
        string service,
        string method,
        MessageParser<TRequest> parser,
        Func<TRequest, TResponse> response)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        async ValueTask<RpcResult<TResponse>> RespondAsync(RpcCall call, TRequest request)
        {
            bool fails = Errors.TryGetValue(method, out StatusCode code);
            _calls.Enqueue((method, request));
            if (code == StatusCode.DeadlineExceeded)
            {
                await Task.Delay(Timeout.Infinite, call.CancellationToken);
            }

            return fails ? new RpcStatus(code, "as the test wants") : response(request);
        }

        router.AddUnary(service, method, new MessageUnaryHandler<TRequest, TResponse>(parser, RespondAsync));
    }
}
