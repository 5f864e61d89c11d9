using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Workers;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Static;

/// <summary>
/// Runs the pods that manifests in a folder describe, whether the API server knows of them or not (kubernetes,
/// pkg/kubelet/config/file.go).
/// </summary>
internal sealed class StaticPods(AgentContext agent, PodWorkers workers, Func<byte[], Pod> read)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private Dictionary<string, string> _errors = new(StringComparer.Ordinal);
    private Dictionary<string, Manifest> _pods = new(StringComparer.Ordinal);

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (agent.Settings.StaticPodDirectory.Length > 0)
        {
            await Task.Delay(Period, agent.Time, cancellation);
            Compare();
            if (agent.IsOffline())
            {
                continue;
            }

            foreach (Pod mirror in workers.TakeLostMirrors())
            {
                await TryAsync(mirror, MirrorReporter.DeleteAsync(agent.Client, mirror, cancellation));
            }

            foreach ((ObjectKey key, Pod ended) in agent.EndedStaticPods.ToArray())
            {
                agent.EndedStaticPods.TryRemove(key, out _);
                await TryAsync(ended, new MirrorReporter(agent).EndAsync(ended, cancellation));
            }
        }
    }

    /// <summary>Starts and ends pods as files have come, changed and gone.</summary>
    public void Compare()
    {
        if (agent.Settings.StaticPodDirectory.Length == 0)
        {
            return;
        }

        Dictionary<string, Manifest> now = Read();
        foreach (Pod old in _pods.Where(old => !now.ContainsKey(old.Key)).Select(static old => old.Value.Pod))
        {
            workers.Receive(old, isDeleted: true);
        }

        foreach ((Pod pod, string path) in now.Values.ToArray())
        {
            // The next version begins when the last has ended: both have the name.
            if (!_pods.ContainsKey(pod.Metadata.Uid) && !workers.TryStartStatic(pod, path))
            {
                now.Remove(pod.Metadata.Uid);
            }
        }

        _pods = now;
    }

    private async Task TryAsync(Pod pod, Task deletion)
    {
        try
        {
            await deletion;
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            agent.Logger.PodSyncFailed(pod.Metadata.Name, exception.Message);
        }
    }

    /// <summary>Reads the manifests, by the UIDs of their pods.</summary>
    private Dictionary<string, Manifest> Read()
    {
        Dictionary<string, Manifest> found = new(StringComparer.Ordinal);
        Dictionary<string, string> errors = new(StringComparer.Ordinal);
        IEnumerable<string> files = [];
        if (Directory.Exists(agent.Settings.StaticPodDirectory))
        {
            files = Directory.GetFiles(agent.Settings.StaticPodDirectory).Order(StringComparer.Ordinal);
        }
        else
        {
            errors[agent.Settings.StaticPodDirectory] = "there is no such directory";
        }

        foreach (string path in files.Where(static path => Path.GetFileName(path)[0] != '.'))
        {
            try
            {
                byte[] content = File.ReadAllBytes(path);
                Pod pod = StaticManifest.Complete(
                    read(content), content, path, agent.NodeName, agent.Time.GetUtcNow());
                found[pod.Metadata.Uid] = _pods.GetValueOrDefault(pod.Metadata.Uid, new Manifest(pod, path));
            }
            catch (Exception exception) when (exception is IOException or FormatException
                or UnauthorizedAccessException or Objects.Json.ObjectFormatException)
            {
                errors[path] = exception.Message;
            }
        }

        // Report each error once, not on every scan.
        foreach ((string path, string reason) in errors.Except(_errors))
        {
            agent.Logger.ManifestUnreadable(path, reason);
        }

        foreach (string path in _errors.Keys.Except(errors.Keys))
        {
            agent.Logger.Recovered(nameof(NodeLogMessages.ManifestUnreadable), path);
        }

        _errors = errors;
        return found;
    }

    private sealed record Manifest(Pod Pod, string Path);
}
