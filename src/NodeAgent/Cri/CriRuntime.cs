using Grpc.Core;
using Grpc.Net.Client;
using Keelson.Base.Net;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Cri.Messages;
using Keelson.NodeAgent.Network.Cni;
using Keelson.NodeAgent.Runtime;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ContainerConfig = Keelson.NodeAgent.Runtime.ContainerConfig;
using PodSandboxConfig = Keelson.NodeAgent.Runtime.PodSandboxConfig;

namespace Keelson.NodeAgent.Cri;

/// <summary>
/// A container runtime that speaks CRI v1 over a Unix socket: containerd, cri-o, Docker through cri-dockerd.
/// </summary>
public sealed class CriRuntime : IContainerRuntime, IDisposable
{
    /// <summary>The default of the kubelet's --runtime-request-timeout.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);

    private readonly GrpcChannel _channel;
    private readonly RuntimeService.RuntimeServiceClient _runtime;
    private readonly ImageService.ImageServiceClient _images;
    private readonly TimeProvider _time;
    private readonly ContainerdProcess _process;

    public CriRuntime(string socketPath, TimeProvider time)
    {
        _time = time;
        _process = new ContainerdProcess(socketPath, time);
        Pause = new PauseImage(this, socketPath, time);
        _channel = GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler { EnableMultipleHttp2Connections = true }
                .DialWith((_, cancellation) => UnixDialer.ConnectAsync(socketPath, cancellation)),
            DisposeHttpClient = true,
            MaxReceiveMessageSize = 16 << 20,
        });
        _runtime = new RuntimeService.RuntimeServiceClient(_channel);
        _images = new ImageService.ImageServiceClient(_channel);
    }

    internal PauseImage Pause { get; }

    internal RuntimeMetrics? Metrics { get; init; }

    internal ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Finds the logins for the sandbox image, which the runtime itself would pull without any.</summary>
    internal Func<string, IReadOnlyList<RegistryLogin>>? SandboxLogins { get; init; }

    /// <summary>The name of the sandbox image, for a runtime that does not report it.</summary>
    internal string SandboxImage { get; set; } = "";

    public async Task<RuntimeVersion> VersionAsync(CancellationToken cancellation)
    {
        VersionResponse response = await CallAsync(_runtime.VersionAsync, new VersionRequest(), cancellation);
        return new RuntimeVersion(response.RuntimeName, response.RuntimeVersion.TrimStart('v'));
    }

    public async Task<string> StatusAsync(CancellationToken cancellation) =>
        CriResponses.ErrorOf(await CallAsync(_runtime.StatusAsync, new StatusRequest(), cancellation));

    public async Task<RuntimeSupport> ReadSupportAsync(CancellationToken cancellation)
    {
        StatusResponse status = await CallAsync(
            _runtime.StatusAsync, new StatusRequest { Verbose = true }, cancellation);
        try
        {
            RuntimeConfigResponse config = await CallAsync(
                _runtime.RuntimeConfigAsync, new RuntimeConfigRequest(), cancellation);
            return CriResponses.Of(status, config.Linux?.CgroupDriver);
        }
        catch (RuntimeException exception)
            when (exception.InnerException is RpcException { StatusCode: StatusCode.Unimplemented })
        {
            return CriResponses.Of(status, driver: null);
        }
    }

    /// <summary>Where the runtime looks for network plugins; the default folders if it does not say.</summary>
    /// <exception cref="RuntimeException">The runtime cannot be reached.</exception>
    public async Task<CniFolders> ReadCniFoldersAsync(CancellationToken cancellation) => CriResponses.CniFoldersOf(
        await CallAsync(_runtime.StatusAsync, new StatusRequest { Verbose = true }, cancellation));

    /// <summary>Where the runtime looks for mirrors and CAs; null if that is nowhere, or is not known.</summary>
    internal async Task<string?> ReadHostsFolderAsync(CancellationToken cancellation) =>
        (await ReadPullSettingsAsync(cancellation)).HostsFolder;

    /// <exception cref="RuntimeException">The runtime cannot be reached.</exception>
    internal async Task<PullSettings> ReadPullSettingsAsync(CancellationToken cancellation)
    {
        RuntimeVersion version = await VersionAsync(cancellation);
        if (version.Name != "containerd")
        {
            return new PullSettings { Obstacle = $"they need containerd, and the runtime is {version.Name}" };
        }

        StatusResponse status = await CallAsync(
            _runtime.StatusAsync, new StatusRequest { Verbose = true }, cancellation);
        return CriResponses.HostsPathIn(status.Info) is { } path
            ? PullSettings.OfVersion1(path)
            : await _process.ReadPullSettingsAsync(version.Version, cancellation);
    }

    public async Task<string> RunPodSandboxAsync(PodSandboxConfig config, CancellationToken cancellation)
    {
        string image = await ReadSandboxImageAsync(cancellation);
        try
        {
            return await RunSandboxAsync(config, image, cancellation);
        }
        catch (RuntimeException exception) when (PauseImage.NameIn(exception.Message) is [_, ..] name && name != image)
        {
            // The configuration of this containerd 2 could not be read, or has changed.
            SandboxImage = name;
            return await RunSandboxAsync(config, name, cancellation);
        }
    }

    public Task StopPodSandboxAsync(string id, CancellationToken cancellation) => TearDownAsync(id, () =>
        FindAsync(_runtime.StopPodSandboxAsync, new StopPodSandboxRequest { PodSandboxId = id }, cancellation));

    public Task RemovePodSandboxAsync(string id, CancellationToken cancellation) => TearDownAsync(id, () =>
        FindAsync(_runtime.RemovePodSandboxAsync, new RemovePodSandboxRequest { PodSandboxId = id }, cancellation));

    public async Task<IReadOnlyList<RuntimeSandbox>> ListPodSandboxAsync(string podUid, CancellationToken cancellation)
    {
        var filter = new PodSandboxFilter();
        Select(filter.LabelSelector, podUid);
        ListPodSandboxResponse response = await CallAsync(
            _runtime.ListPodSandboxAsync, new ListPodSandboxRequest { Filter = filter }, cancellation);
        return [.. response.Items.Select(CriResponses.Of)];
    }

    public async Task<RuntimeSandbox?> PodSandboxStatusAsync(string id, CancellationToken cancellation)
    {
        PodSandboxStatusResponse? response = await FindAsync(
            _runtime.PodSandboxStatusAsync, new PodSandboxStatusRequest { PodSandboxId = id }, cancellation);
        return response is null ? null : CriResponses.Of(response.Status);
    }

    public async Task<string> CreateContainerAsync(
        string sandboxId, ContainerConfig config, PodSandboxConfig sandbox, CancellationToken cancellation)
    {
        var request = new CreateContainerRequest
        {
            PodSandboxId = sandboxId,
            Config = ContainerMessages.Of(config),
            SandboxConfig = SandboxMessages.Of(sandbox),
        };
        return (await CallAsync(_runtime.CreateContainerAsync, request, cancellation)).ContainerId;
    }

    public Task StartContainerAsync(string id, CancellationToken cancellation) =>
        CallAsync(_runtime.StartContainerAsync, new StartContainerRequest { ContainerId = id }, cancellation);

    public Task StopContainerAsync(string id, TimeSpan timeout, CancellationToken cancellation)
    {
        var request = new StopContainerRequest { ContainerId = id, Timeout = (long)timeout.TotalSeconds };
        return FindAsync(_runtime.StopContainerAsync, request, cancellation);
    }

    public Task UpdateContainerResourcesAsync(string id, ContainerResources resources, CancellationToken cancellation)
    {
        var request = new UpdateContainerResourcesRequest { ContainerId = id, Linux = ContainerMessages.Of(resources) };
        return CallAsync(_runtime.UpdateContainerResourcesAsync, request, cancellation);
    }

    public Task RemoveContainerAsync(string id, CancellationToken cancellation) =>
        FindAsync(_runtime.RemoveContainerAsync, new RemoveContainerRequest { ContainerId = id }, cancellation);

    public async Task<IReadOnlyList<RuntimeContainer>> ListContainersAsync(
        string podUid, CancellationToken cancellation)
    {
        var filter = new ContainerFilter();
        Select(filter.LabelSelector, podUid);
        ListContainersResponse response = await CallAsync(
            _runtime.ListContainersAsync, new ListContainersRequest { Filter = filter }, cancellation);
        return [.. response.Containers.Select(CriResponses.Of)];
    }

    public async Task<RuntimeContainer?> ContainerStatusAsync(RuntimeContainer listed, CancellationToken cancellation)
    {
        ContainerStatusResponse? response = await FindAsync(
            _runtime.ContainerStatusAsync, new ContainerStatusRequest { ContainerId = listed.Id }, cancellation);
        return response is null
            ? null
            : CriResponses.Of(response.Status, listed, TerminationMessage.Of(response.Status));
    }

    public async Task<ExecSyncResult> ExecSyncAsync(
        string id, IReadOnlyList<string> command, TimeSpan timeout, CancellationToken cancellation)
    {
        var request = new ExecSyncRequest
        {
            ContainerId = id,
            Cmd = { command },
            Timeout = (long)Math.Ceiling(timeout.TotalSeconds),
        };
        try
        {
            ExecSyncResponse response = await _runtime.ExecSyncAsync(request, cancellationToken: cancellation);
            return new ExecSyncResult(
                response.ExitCode, response.Stdout.ToStringUtf8() + response.Stderr.ToStringUtf8());
        }
        catch (RpcException exception) when (exception.StatusCode == StatusCode.DeadlineExceeded)
        {
            throw new TimeoutException(exception.Status.Detail, exception);
        }
        catch (RpcException exception)
        {
            throw ErrorOf(exception, cancellation);
        }
    }

    public async Task<Uri> ExecAsync(
        string id, IReadOnlyList<string> command, StreamOptions streams, CancellationToken cancellation)
    {
        var request = new ExecRequest
        {
            ContainerId = id,
            Cmd = { command },
            Stdin = streams.HasStdin,
            Stdout = streams.HasStdout,
            Stderr = streams.HasStderr,
            Tty = streams.HasTerminal,
        };
        return new Uri((await CallAsync(_runtime.ExecAsync, request, cancellation)).Url);
    }

    public async Task<Uri> AttachAsync(string id, StreamOptions streams, CancellationToken cancellation)
    {
        var request = new AttachRequest
        {
            ContainerId = id,
            Stdin = streams.HasStdin,
            Stdout = streams.HasStdout,
            Stderr = streams.HasStderr,
            Tty = streams.HasTerminal,
        };
        return new Uri((await CallAsync(_runtime.AttachAsync, request, cancellation)).Url);
    }

    public Task<Uri> PortForwardAsync(string sandboxId, CancellationToken cancellation) =>
        PortForwardAsync(sandboxId, [], cancellation);

    public async Task<Uri> PortForwardAsync(string sandboxId, IReadOnlyList<int> ports, CancellationToken cancellation)
    {
        var request = new PortForwardRequest { PodSandboxId = sandboxId, Port = { ports } };
        return new Uri((await CallAsync(_runtime.PortForwardAsync, request, cancellation)).Url);
    }

    public Task ReopenContainerLogAsync(string id, CancellationToken cancellation) =>
        FindAsync(_runtime.ReopenContainerLogAsync, new ReopenContainerLogRequest { ContainerId = id }, cancellation);

    /// <summary>A runtime without events (containerd before 1.7) is relisted every second.</summary>
    public async Task GetContainerEventsAsync(Action<string> changed, CancellationToken cancellation)
    {
        try
        {
            using AsyncServerStreamingCall<ContainerEventResponse> call =
                _runtime.GetContainerEvents(new GetEventsRequest(), cancellationToken: cancellation);
            while (await call.ResponseStream.MoveNext(cancellation))
            {
                changed(call.ResponseStream.Current.PodSandboxStatus?.Metadata.Uid ?? "");
            }
        }
        catch (RpcException exception) when (exception.StatusCode == StatusCode.Unimplemented)
        {
            await new Relist(this, _time) { Metrics = Metrics }.RunAsync(changed, cancellation);
        }
        catch (RpcException exception)
        {
            throw ErrorOf(exception, cancellation);
        }
    }

    public async Task<RuntimeImage?> ImageStatusAsync(string image, CancellationToken cancellation)
    {
        var request = new ImageStatusRequest { Image = new ImageSpec { Image = image } };
        ImageStatusResponse response = await CallAsync(_images.ImageStatusAsync, request, cancellation);
        return response.Image is { Id.Length: > 0 } found ? CriResponses.Of(found, "") : null;
    }

    public Task PullImageAsync(string image, RegistryLogin? login, CancellationToken cancellation)
    {
        var request = new PullImageRequest
        {
            Image = new ImageSpec { Image = image },
            Auth = login is null ? null
                : new AuthConfig { Username = login.User, Password = login.Password, ServerAddress = login.Server },
        };
        return CallAsync(_images.PullImageAsync, request, cancellation);
    }

    public async Task<RuntimeImage?> FindSandboxImageAsync(CancellationToken cancellation) =>
        await ReadSandboxImageAsync(cancellation) is [_, ..] name ? await ImageStatusAsync(name, cancellation) : null;

    public async Task<IReadOnlyList<RuntimeImage>> ListImagesAsync(CancellationToken cancellation)
    {
        string sandbox = await ReadSandboxImageAsync(cancellation);
        ListImagesResponse response = await CallAsync(_images.ListImagesAsync, new ListImagesRequest(), cancellation);
        return [.. response.Images.Select(image => CriResponses.Of(image, sandbox))];
    }

    public Task RemoveImageAsync(string id, CancellationToken cancellation) => FindAsync(
        _images.RemoveImageAsync, new RemoveImageRequest { Image = new ImageSpec { Image = id } }, cancellation);

    public async Task<string> ImageFolderAsync(CancellationToken cancellation)
    {
        ImageFsInfoResponse response =
            await CallAsync(_images.ImageFsInfoAsync, new ImageFsInfoRequest(), cancellation);
        return response.ImageFilesystems is [var first, ..] ? first.FsId?.Mountpoint ?? "" : "";
    }

    public async Task<IReadOnlyList<ContainerUsage>> ListUsageAsync(CancellationToken cancellation)
    {
        ListContainerStatsResponse response =
            await CallAsync(_runtime.ListContainerStatsAsync, new ListContainerStatsRequest(), cancellation);
        return [.. response.Stats.Select(CriResponses.Of)];
    }

    public void Dispose()
    {
        _channel.Dispose();
        Pause.Dispose();
    }

    private static void Select(Google.Protobuf.Collections.MapField<string, string> labels, string podUid)
    {
        if (podUid.Length > 0)
        {
            labels[ContainerLabels.PodUid] = podUid;
        }
    }

    /// <summary>Makes a call that removes a sandbox's network, once more if a damaged file was in its way.</summary>
    private async Task TearDownAsync(string sandboxId, Func<Task> call)
    {
        try
        {
            await call();
        }
        catch (RuntimeException)
        {
            if (!CniResultCache.DeleteDamaged(CniResultCache.Folder, sandboxId, Logger))
            {
                throw;
            }

            await call();
        }
    }

    private async Task<string> ReadSandboxImageAsync(CancellationToken cancellation)
    {
        StatusResponse status = await CallAsync(
            _runtime.StatusAsync, new StatusRequest { Verbose = true }, cancellation);
        return CriResponses.SandboxImageIn(status.Info) is [_, ..] reported ? reported : SandboxImage;
    }

    private async Task<string> RunSandboxAsync(PodSandboxConfig config, string image, CancellationToken cancellation)
    {
        await PullSandboxImageAsync(image, cancellation);
        string? obstacle = await Pause.SupplyAsync(image, cancellation);
        var request = new RunPodSandboxRequest
        {
            Config = SandboxMessages.Of(config),
            RuntimeHandler = config.Handler,
        };
        try
        {
            return (await CallAsync(_runtime.RunPodSandboxAsync, request, cancellation)).PodSandboxId;
        }
        catch (RuntimeException exception) when (obstacle is not null)
        {
            throw new RuntimeException(
                $"the built-in sandbox image was not imported ({obstacle}); {exception.Message}", exception);
        }
    }

    private async Task PullSandboxImageAsync(string image, CancellationToken cancellation)
    {
        foreach (RegistryLogin login in image.Length > 0 && SandboxLogins is not null ? SandboxLogins(image) : [])
        {
            try
            {
                if (await ImageStatusAsync(image, cancellation) is null)
                {
                    await PullImageAsync(image, login, cancellation);
                }

                return;
            }
            catch (RuntimeException)
            {
                // After the last login, the runtime's own pull gives the pod its error.
            }
        }
    }

    private async Task<TResponse> CallAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> method, TRequest request, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(TimeoutOf(request), _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        long start = _time.GetTimestamp();
        try
        {
            TResponse response = await method(request, new CallOptions(cancellationToken: either.Token));
            Metrics?.Count(request, _time.GetElapsedTime(start), hasFailed: false);
            return response;
        }
        catch (RpcException exception)
        {
            Metrics?.Count(request, _time.GetElapsedTime(start), hasFailed: true);
            throw timeout.IsCancellationRequested
                ? new RuntimeException("context deadline exceeded", exception) : ErrorOf(exception, cancellation);
        }
    }

    /// <summary>Null if what the request names is not there.</summary>
    private async Task<TResponse?> FindAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> method, TRequest request, CancellationToken cancellation)
        where TResponse : class
    {
        try
        {
            return await CallAsync(method, request, cancellation);
        }
        catch (RuntimeException exception)
            when (exception.InnerException is RpcException { StatusCode: StatusCode.NotFound })
        {
            return null;
        }
    }

    /// <summary>A hanging shim or network plugin must end in a retry (cri-client, pkg/remote_runtime.go).</summary>
    private static TimeSpan TimeoutOf(object? request) => request switch
    {
        PullImageRequest => Timeout.InfiniteTimeSpan,
        RunPodSandboxRequest => 2 * CallTimeout,
        StopContainerRequest stop => TimerDelays.Limit(CallTimeout + Seconds.ToTimeSpan(stop.Timeout)),
        _ => CallTimeout,
    };

    private static Exception ErrorOf(RpcException exception, CancellationToken cancellation) =>
        cancellation.IsCancellationRequested
            ? new OperationCanceledException(exception.Message, exception, cancellation)
            : new RuntimeException(
                exception.Status.DebugException?.GetBaseException().Message ?? exception.Status.Detail, exception);
}
