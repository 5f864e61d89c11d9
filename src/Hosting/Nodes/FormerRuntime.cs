using Keelson.Hosting.Local;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// Finds the runtime in which a data directory's pods run. In another runtime, the node would start each pod a second
/// time, on the same volumes.
/// </summary>
internal sealed class FormerRuntime(string directory, TimeProvider time)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly HashSet<string> _pods =
        [.. PodFolder.All(Path.Combine(directory, "node")).Select(static folder => folder.Uid)];

    /// <summary>The socket that the installed unit names; null for none.</summary>
    public string? OfUnit { get; init; }

    public bool HasPods => _pods.Count > 0;

    /// <summary>Null if no runtime that the directory may have used runs one of its pods.</summary>
    public async Task<string?> FindAsync()
    {
        foreach (string socket in Candidates())
        {
            if ((await ListSandboxesAsync(socket)).Length > 0)
            {
                return socket;
            }
        }

        return null;
    }

    /// <exception cref="IOException">Pods of the directory run in another runtime than this.</exception>
    public async Task RequireNoOtherAsync(string endpoint)
    {
        string socket = ContainerRuntimes.PathOf(endpoint);
        foreach (string other in Candidates().Except([socket]))
        {
            // Two paths may lead to one runtime.
            if (await ListSandboxesAsync(other) is [var sandbox, ..]
                && !(await ListSandboxesAsync(socket)).Any(each => each.Id == sandbox.Id))
            {
                throw new IOException(
                    $"pods of {directory}, such as {sandbox.Pod.Namespace}/{sandbox.Pod.Name}, run in the container "
                    + $"runtime at {other}, and would run a second time in {socket}. Keep that runtime with "
                    + $"--container-runtime-endpoint {other}, or first stop them: drain the node, or run "
                    + "`keelson uninstall`");
            }
        }
    }

    /// <summary>Version 0.3 did not record its runtime.</summary>
    private IEnumerable<string> Candidates()
    {
        IEnumerable<string> sockets = HintFile.Runtime.Read(directory) is [[_, ..] last]
            ? [last]
            : [.. ContainerRuntimes.DefaultSockets, OwnContainerd.Socket];
        return OfUnit is null ? sockets : sockets.Prepend(OfUnit).Distinct();
    }

    /// <summary>The running ones of the directory's pods; none if the runtime does not respond.</summary>
    private async Task<RuntimeSandbox[]> ListSandboxesAsync(string socket)
    {
        if (!HasPods || !Path.Exists(socket))
        {
            return [];
        }

        using var deadline = new CancellationTokenSource(ProbeTimeout, time);
        using var runtime = new CriRuntime(socket, time);
        try
        {
            IReadOnlyList<RuntimeSandbox> all = await runtime.ListPodSandboxAsync("", deadline.Token);
            return [.. all.Where(sandbox => sandbox.IsReady && _pods.Contains(sandbox.Pod.Uid))];
        }
        catch (Exception exception) when (exception is RuntimeException or OperationCanceledException)
        {
            return [];
        }
    }
}
