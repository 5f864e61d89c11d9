using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logging;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Reports in the node's annotations which directory volumes its pods miss, and which it had at its start: earlier
/// releases did not record them, so they would be made again if they vanished.
/// </summary>
internal sealed class DirectoryReports(AgentContext agent)
{
    /// <summary>All annotations of an object share 256 KiB.</summary>
    private const int ReportedMax = 100;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private Dictionary<string, string> Annotations => agent.Node.Latest.Metadata.Annotations ?? [];

    public async Task RunAsync(CancellationToken cancellation)
    {
        Queue<string[]>? found = null;
        while (agent.Settings.KeepsFiles)
        {
            try
            {
                await ReportMissingAsync(cancellation);
                await ReportFoundAsync(found ??= new(FindAll().Chunk(ReportedMax)), cancellation);
                agent.Logger.Recovered(nameof(NodeLogMessages.DirectoriesNotReported));
            }
            catch (Exception exception) when (ApiException.IsTransient(exception))
            {
                // The heartbeat logs why the API server does not respond.
            }
            catch (ApiException exception)
            {
                agent.Logger.DirectoriesNotReported(exception.Message);
            }

            await Task.Delay(Period, agent.Time, cancellation);
        }
    }

    private IEnumerable<string> FindAll() =>
        new DirectoryInfo(DirectoryVolume.FolderOf(agent.Settings)) is { Exists: true } folder
            ? folder.EnumerateDirectories().Select(static volume => volume.Name)
                .Where(DirectoryVolume.IsProvisionedName)
            : [];

    /// <summary>A batch waits until the provisioner has taken the one before it.</summary>
    private async Task ReportFoundAsync(Queue<string[]> batches, CancellationToken cancellation)
    {
        const string Prefix = NodeDirectories.CreationPrefix;
        if (batches.TryPeek(out string[]? names)
            && Annotations.Keys.Count(static key => key.StartsWith(Prefix, StringComparison.Ordinal)) < ReportedMax)
        {
            JsonObject reports = [];
            Array.ForEach(names, name => reports[Prefix + name] = NodeDirectories.Done);
            await agent.Node.AnnotateAsync(reports, cancellation);
            await agent.Node.ReadAsync(cancellation);
            batches.Dequeue();
        }
    }

    private async Task ReportMissingAsync(CancellationToken cancellation)
    {
        SortedSet<string> lines = new(StringComparer.Ordinal);
        foreach ((string mark, (string claim, string path)) in agent.Directories)
        {
            if (!File.Exists(mark))
            {
                agent.Directories.TryRemove(mark, out _);
            }
            else if (!Directory.Exists(path))
            {
                lines.Add($"{claim} {path}");
            }
        }

        string? missing = lines.Count == 0 ? null : string.Join('\n', lines.Take(ReportedMax));
        if (missing != Annotations.GetValueOrDefault(NodeDirectories.MissingAnnotation))
        {
            await agent.Node.AnnotateAsync(NodeDirectories.MissingAnnotation, missing, cancellation);
            await agent.Node.ReadAsync(cancellation);
        }
    }
}
