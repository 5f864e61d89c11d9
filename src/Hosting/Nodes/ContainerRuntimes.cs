using System.Net.Sockets;
using Grpc.Core;
using Keelson.Hosting.Local;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Hosting.Nodes;

/// <summary>Finds the container runtime of the machine.</summary>
internal static class ContainerRuntimes
{
    /// <summary>Where containerd, cri-o and cri-dockerd listen by default (kubeadm, constants).</summary>
    public static readonly IReadOnlyList<string> DefaultSockets =
        ["/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock"];

    private const string Scheme = "unix://";

    /// <summary>Kubernetes' programs write the path as a URL; both are accepted.</summary>
    public static string PathOf(string endpoint) =>
        endpoint.StartsWith(Scheme, StringComparison.Ordinal) ? endpoint[Scheme.Length..] : endpoint;

    /// <summary>
    /// Whether the machine has been a node with this runtime. If it is silent then, it is down and not mistyped.
    /// </summary>
    public static bool IsKnown(string endpoint, string directory) => HintFile.Runtime.Read(directory) is [var last]
        ? last == PathOf(endpoint)
        : Directory.Exists(Path.Combine(directory, "node", "plugins"));

    /// <param name="endpoint">Empty if the machine is no node.</param>
    public static void Record(string endpoint, string directory, HostContext context) =>
        HintFile.Runtime.TryWrite(directory, [PathOf(endpoint)], context.Warnings.WriteLine);

    /// <summary>Why the runtime cannot be used; null if it can.</summary>
    public static async Task<QueryFailure?> FindErrorAsync(
        string endpoint, TimeSpan timeout, TimeProvider time, CancellationToken cancellation)
    {
        if (ValidateSocket(PathOf(endpoint)) is { Length: > 0 } error)
        {
            return new(error);
        }

        using var timer = new CancellationTokenSource(timeout, time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timer.Token);
        using var runtime = new CriRuntime(PathOf(endpoint), time);
        try
        {
            await runtime.VersionAsync(deadline.Token);
            return null;
        }
        catch (RuntimeException exception)
            when (exception.InnerException is RpcException { StatusCode: StatusCode.Unimplemented })
        {
            return new($"{PathOf(endpoint)} responds, but its CRI plugin is off", FailureKind.Unsupported);
        }
        catch (Exception exception) when (exception is RuntimeException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return deadline.IsCancellationRequested
                ? new($"{PathOf(endpoint)} timed out after {timeout.TotalSeconds} s", FailureKind.TimedOut)
                : new($"{PathOf(endpoint)} says: {exception.Message}");
        }
    }

    /// <summary>Empty if somebody listens.</summary>
    public static string ValidateSocket(string path)
    {
        if (!Path.Exists(path))
        {
            return $"{path} does not exist";
        }

        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            // A runtime that hangs accepts no connections, and its backlog fills up.
            socket.Blocking = false;
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return "";
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode == SocketError.AccessDenied
                ? $"this user may not use {path}, which usually only root may"
                : $"nothing listens at {path}";
        }
        catch (ArgumentOutOfRangeException)
        {
            return $"{path} is longer than the 107 bytes that the path of a socket may have";
        }
    }
}
