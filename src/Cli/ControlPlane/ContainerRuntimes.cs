using System.Net.Sockets;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Cli.ControlPlane;

/// <summary>Finds the container runtime of the machine.</summary>
internal static class ContainerRuntimes
{
    /// <summary>Where containerd, cri-o and cri-dockerd listen by default (kubeadm, constants).</summary>
    public static readonly IReadOnlyList<string> DefaultSockets =
        ["/run/containerd/containerd.sock", "/run/crio/crio.sock", "/run/cri-dockerd.sock"];

    private const string Scheme = "unix://";

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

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
    /// <param name="directory">The machine's.</param>
    public static void Record(string endpoint, string directory) =>
        HintFile.Runtime.TryWrite(directory, [PathOf(endpoint)]);

    /// <summary>Why the runtime cannot be used; null if it can.</summary>
    public static async Task<string?> FindErrorAsync(string endpoint, TimeSpan timeout, CancellationToken cancellation)
    {
        if (FaultOfSocket(PathOf(endpoint)) is { Length: > 0 } fault)
        {
            return fault;
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(timeout);
        using var runtime = new CriRuntime(PathOf(endpoint), TimeProvider.System);
        try
        {
            await runtime.VersionAsync(deadline.Token);
            return null;
        }
        catch (Exception exception) when (exception is RuntimeException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return deadline.IsCancellationRequested
                ? $"{PathOf(endpoint)} is silent for {timeout.TotalSeconds} s"
                : $"{PathOf(endpoint)} says: {exception.Message}";
        }
    }

    /// <exception cref="RuntimeException">The runtime cannot be used.</exception>
    public static async Task RequireAsync(string endpoint, CancellationToken cancellation)
    {
        if (await FindErrorAsync(endpoint, ProbeTimeout, cancellation) is { } error)
        {
            throw new RuntimeException($"the container runtime is down: {error}");
        }
    }

    /// <summary>Empty if somebody listens.</summary>
    public static string FaultOfSocket(string path)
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
