using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Logs;

/// <summary>Keeps logs of running containers small (kubernetes, pkg/kubelet/logs/container_log_manager.go).</summary>
/// <param name="agent">What the node's workers share.</param>
/// <param name="find">The node's pod with a uid; null for none.</param>
internal sealed class ContainerLogRotation(AgentContext agent, Func<string, Pod?> find)
{
    private readonly LogFiles _files = new(agent.Settings);

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (agent.Settings.LogDirectory.Length > 0)
        {
            await Task.Delay(agent.Settings.LogCheckPeriod, agent.Time, cancellation);
            try
            {
                await RotateAsync(cancellation);
            }
            catch (RuntimeException exception)
            {
                agent.Logger.RotationFailed(agent.NodeName, exception.Message);
            }
        }
    }

    internal async Task RotateAsync(CancellationToken cancellation)
    {
        bool hasFailed = false;
        foreach (RuntimeContainer container in await agent.Runtime.ListContainersAsync("", cancellation))
        {
            if (container.IsRunning && find(container.PodUid) is { } pod)
            {
                try
                {
                    await CheckAsync(pod, container, cancellation);
                }
                catch (Exception exception)
                    when (exception is RuntimeException or IOException or UnauthorizedAccessException)
                {
                    hasFailed = true;
                    agent.Logger.RotationFailed(agent.NodeName, exception.Message);
                }
            }
        }

        if (!hasFailed)
        {
            agent.Logger.Recovered(nameof(NodeLogMessages.RotationFailed));
        }
    }

    private async Task CheckAsync(Pod pod, RuntimeContainer container, CancellationToken cancellation)
    {
        string path = _files.PathOf(pod, container);
        if (!File.Exists(path) && await agent.Runtime.ContainerStatusAsync(container, cancellation) is { } status)
        {
            // The container was started while the node had its logs elsewhere.
            path = _files.PathOf(pod, status);
        }

        if (!File.Exists(path))
        {
            // The file was deleted, or the node stopped in the middle of a rotation.
            await agent.Runtime.ReopenContainerLogAsync(container.Id, cancellation);
        }
        else if (new FileInfo(path).Length >= agent.Settings.LogBytesMax)
        {
            await RotateAsync(path, container.Id, cancellation);
        }
    }

    private async Task RotateAsync(string path, string container, CancellationToken cancellation)
    {
        var old = new RotatedLogs(path);
        string rotated = old.NameNext(agent.Time.GetUtcNow());
        // Leave room in the limit for the file being rotated and for the new current file.
        foreach (string oldest in old.List().SkipLast(Math.Max(0, agent.Settings.LogFilesMax - 2)))
        {
            File.Delete(oldest);
        }

        File.Move(path, rotated);
        try
        {
            await agent.Runtime.ReopenContainerLogAsync(container, cancellation);
        }
        catch (RuntimeException)
        {
            // The container still writes to this file, or has ended and left its last lines there.
            File.Move(rotated, path);
            throw;
        }
    }
}
