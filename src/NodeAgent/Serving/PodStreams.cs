using Keelson.Base;
using Keelson.Base.Net;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Workers;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.NodeAgent.Serving;

/// <summary>
/// Connects users with programs and ports in containers. The runtime serves the streams at an address of its own, which
/// only this machine can reach (kubernetes, pkg/kubelet/server/server.go: getExec, getAttach, getPortForward).
/// </summary>
internal sealed class PodStreams(AgentContext agent, PodWorkers workers) : IDisposable
{
    /// <summary>
    /// A container that exits within this time is not attached to: its output would already be gone, and a refused
    /// client reads the log instead. The kubelet takes as long to notice that a container runs.
    /// </summary>
    private static readonly TimeSpan AttachDelay = TimeSpan.FromSeconds(1);

    private readonly HttpMessageInvoker _client = new(new SocketsHttpHandler
    {
        UseCookies = false,
        ActivityHeadersPropagator = null,
    }.DialDirectly());

    /// <exception cref="LogException">There is no such pod or container.</exception>
    public async Task ConnectAsync(HttpContext http, string[] path, CancellationToken cancellation)
    {
        Pod pod = workers.Find(path[1], path[2]) ?? throw new LogException($"pod \"{path[2]}\" does not exist");
        RuntimePod runtime = await RuntimePod.ReadAsync(agent.Runtime, pod.Metadata.Uid, cancellation);
        IQueryCollection query = http.Request.Query;
        Uri target = path switch
        {
            ["exec", _, _, var container] => await agent.Runtime.ExecAsync(
                Running(runtime, container).Id, [.. query["command"].OfType<string>()], StreamsOf(query), cancellation),
            ["attach", _, _, var container] => await agent.Runtime.AttachAsync(
                await WaitForAttachAsync(Running(runtime, container), cancellation), StreamsOf(query), cancellation),
            _ => await agent.Runtime.PortForwardAsync(
                runtime.ReadySandbox?.Id ?? throw new LogException($"pod \"{path[2]}\" does not run"),
                PortsOf(query),
                cancellation),
        };
        await UpgradeRelay.RunAsync(http, _client, target, host: null, cancellation);
    }

    public void Dispose() => _client.Dispose();

    /// <summary>The parameters have the kubelet's names.</summary>
    private static StreamOptions StreamsOf(IQueryCollection query)
    {
        bool Has(string name) => query[name] == "true" || query[name] == "1";
        var streams = new StreamOptions(Has("input"), Has("output"), Has("error") && !Has("tty"), Has("tty"));
        return streams.HasStdin || streams.HasStdout || streams.HasStderr
            ? streams
            : throw new LogException("you must specify at least 1 of stdin, stdout, stderr");
    }

    private static int[] PortsOf(IQueryCollection query) =>
    [
        .. query["port"].ToString().Split(',', StringSplitOptions.RemoveEmptyEntries).Select(static text =>
            ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ushort port) && port > 0
                ? port
                : throw new LogException($"unable to parse \"{text}\" as a port")),
    ];

    private static RuntimeContainer Running(RuntimePod runtime, string container) =>
        runtime.Latest(container) is { IsRunning: true } found
            ? found
            : throw new LogException($"container not found (\"{container}\")");

    /// <returns>The id of the container, once it has outlived <see cref="AttachDelay"/>.</returns>
    private async Task<string> WaitForAttachAsync(RuntimeContainer container, CancellationToken cancellation)
    {
        // The age is a difference of dates, and negative after the clock was set back.
        TimeSpan age = agent.Time.GetUtcNow() - (container.StartedAt ?? container.CreatedAt);
        for (age = age < TimeSpan.Zero ? TimeSpan.Zero : age; age < AttachDelay; age += RetryDelays.UntilReady)
        {
            await Task.Delay(RetryDelays.UntilReady, agent.Time, cancellation);
            RuntimePod runtime = await RuntimePod.ReadAsync(agent.Runtime, container.PodUid, cancellation);
            container = Running(runtime, container.Name);
        }

        return container.Id;
    }
}
