using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Values;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Volumes;

/// <summary>
/// Removes the directories of volumes that the node's annotations name, and answers there. A node reads its object with
/// each heartbeat anyway, and needs no right to see volumes that no pod of its own has. Data that shall wait goes to
/// <see cref="ReleasedDirectories"/> first.
/// </summary>
internal sealed class DirectoryRemovals(AgentContext agent)
{
    /// <summary>All annotations of an object share 256 KiB, and every watcher of nodes receives them.</summary>
    private const int ListLengthMax = 32 << 10;

    /// <summary>How often the time and the room of released directories are checked, while there are any.</summary>
    private static readonly TimeSpan ExpiryPeriod = TimeSpan.FromSeconds(10);

    private readonly WakeSignal _wake = new(agent.Time, agent.Clock);
    private readonly ReleasedDirectories _released = new(DirectoryVolume.FolderOf(agent.Settings));

    /// <summary>What the node's object should say of the released directories. A restore sets that back.</summary>
    private string? _list;

    /// <summary>The node's object was read.</summary>
    public void Observe(Node node)
    {
        if (RequestsOf(node).Any() || ReturnsOf(node).Any() || ListIn(node) != Volatile.Read(ref _list))
        {
            _wake.Set();
        }
        else
        {
            agent.Logger.Recovered(nameof(NodeLogMessages.DirectoryNotRemoved));
        }
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            foreach (string name in RequestsOf(agent.Node.Latest))
            {
                await RemoveAsync(name, cancellation);
            }

            bool hasReleased = agent.Settings.KeepsFiles && await TendReleasedAsync(cancellation);
            await _wake.WaitAsync(hasReleased ? agent.Clock.Now + ExpiryPeriod : null, cancellation);
        }
    }

    private static IEnumerable<string> RequestsOf(Node node) => NamesIn(node, NodeDirectories.RemovalPrefix);

    /// <summary>A volume that is being deleted again is not wanted, whatever an earlier annotation says.</summary>
    private static IEnumerable<string> ReturnsOf(Node node) => NamesIn(node, NodeDirectories.ReturnPrefix)
        .Where(name => !node.Metadata.Annotations!.ContainsKey(NodeDirectories.RemovalPrefix + name));

    private static IEnumerable<string> NamesIn(Node node, string prefix) => (node.Metadata.Annotations ?? [])
        .Where(pair => pair.Value == NodeDirectories.Requested && pair.Key.StartsWith(prefix, StringComparison.Ordinal))
        .Select(pair => pair.Key[prefix.Length..])
        .Where(PathSegment.IsValid);

    private static string? ListIn(Node node) =>
        node.Metadata.Annotations?.GetValueOrDefault(NodeDirectories.ReleasedAnnotation);

    private static bool IsExpected(Exception exception) =>
        exception is IOException or UnauthorizedAccessException or ApiException or HttpRequestException;

    /// <summary>Empty unless the provisioner could have made it: an annotation must not erase anything else.</summary>
    private static string FormerPathOf(Node node, string name) => DirectoryVolume.IsProvisionedName(name)
        && node.Metadata.Annotations!.GetValueOrDefault(NodeDirectories.FormerPathPrefix + name) is ['/', ..] path
        && path.EndsWith($"/volumes/{name}", StringComparison.Ordinal) ? path : "";

    /// <summary>What fails or has to wait is tried again with the next heartbeat.</summary>
    private async Task RemoveAsync(string name, CancellationToken cancellation)
    {
        try
        {
            // Removing the others took time, and the request may have been withdrawn.
            Node node = await agent.Client.GetAsync<Node>("", agent.NodeName, cancellation);
            if (RequestsOf(node).Contains(name)
                && (!agent.Settings.KeepsFiles || await Task.Run(() => TryRemove(node, name), cancellation)))
            {
                // The list goes with the response, so that a claim which comes back at once finds its data there.
                var response = new JsonObject
                {
                    [NodeDirectories.RemovalPrefix + name] = NodeDirectories.Done,
                    [NodeDirectories.ReleasedAnnotation] =
                        UpdateList(agent.Settings.KeepsFiles ? _released.List() : []),
                };
                await agent.Node.AnnotateAsync(response, cancellation);
                agent.Logger.Recovered(nameof(NodeLogMessages.DirectoryNotRemoved), name);
            }
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            agent.Logger.DirectoryNotRemoved(name, exception.Message);
        }
    }

    /// <summary>A pod that was deleted by force, or while the node was away, may still be writing.</summary>
    private bool TryRemove(Node node, string name)
    {
        if (PodFolder.All(agent.Settings.DataDirectory).Any(pod => File.Exists(pod.MarkOf(name))))
        {
            return false;
        }

        string path = DirectoryVolume.PathOf(agent.Settings, name, FormerPathOf(node, name));
        if (node.Metadata.Annotations!.GetValueOrDefault(NodeDirectories.KeepPrefix + name)?.Split(' ')
            is [var time, var claim] && long.TryParse(time, CultureInfo.InvariantCulture, out long seconds)
            && TryKeep(path, name, claim, TimeSpan.FromSeconds(Math.Clamp(seconds, 0, int.MaxValue))))
        {
            return true;
        }

        MountPoints.RemoveTree(path);
        return true;
    }

    /// <summary>On a full disk, or on another than the node's, the data goes as its claim's owner has asked.</summary>
    /// <exception cref="IOException">Something else has failed, which may pass, so the data stays.</exception>
    private bool TryKeep(string path, string name, string claim, TimeSpan retention)
    {
        // EBUSY is for a mount point. The others are EXDEV, ENOSPC and EDQUOT, as in rename(2).
        const int Busy = 16, OtherDisk = 18, NoSpace = 28, NoQuota = 122;
        try
        {
            _released.Keep(path, name, claim, agent.Time.GetUtcNow() + retention);
            return true;
        }
        catch (IOException exception) when (exception.HResult is Busy or OtherDisk or NoSpace or NoQuota)
        {
            agent.Logger.DirectoryNotKept(name, exception.Message);
            return false;
        }
    }

    /// <returns>Whether there may be released directories left.</returns>
    private async Task<bool> TendReleasedAsync(CancellationToken cancellation)
    {
        try
        {
            ReleasedDirectory[] kept = await Task.Run(ReturnAndExpire, cancellation);
            agent.Logger.Recovered(nameof(NodeLogMessages.ReleasedNotTended));
            string? list = UpdateList(kept);
            if (list != ListIn(agent.Node.Latest))
            {
                await agent.Node.AnnotateAsync(NodeDirectories.ReleasedAnnotation, list, cancellation);
                await agent.Node.ReadAsync(cancellation);
            }

            return kept.Length > 0;
        }
        catch (Exception exception) when (exception is ApiException or HttpRequestException)
        {
            // The heartbeat logs why the node's object cannot be written.
            return true;
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            agent.Logger.ReleasedNotTended(agent.NodeName, exception.Message);
            return true;
        }
    }

    /// <returns>Those that stay.</returns>
    private ReleasedDirectory[] ReturnAndExpire()
    {
        foreach (string name in ReturnsOf(agent.Node.Latest))
        {
            _released.Return(name);
        }

        var kept = new Queue<ReleasedDirectory>(_released.List());
        while (kept.TryPeek(out ReleasedDirectory? released))
        {
            bool hasExpired = released.Until <= agent.Time.GetUtcNow();
            if (!hasExpired && !_released.LacksRoom)
            {
                break;
            }

            ReleasedDirectories.Delete(kept.Dequeue());
            agent.Logger.ReleasedDeleted(released.Volume, hasExpired ? "its time is over" : "the disk lacks room");
        }

        _released.RemoveLeftovers();
        return [.. kept];
    }

    /// <summary>The newest come first, as only they may fit.</summary>
    private string? UpdateList(ReleasedDirectory[] kept)
    {
        int length = 0;
        string[] lines =
        [
            .. Enumerable.Reverse(kept)
                .Select(static released => $"{released.Volume} {released.Claim}")
                .TakeWhile(line => (length += line.Length + 1) <= ListLengthMax),
        ];
        string? list = lines.Length == 0 ? null : string.Join('\n', lines);
        Volatile.Write(ref _list, list);
        return list;
    }
}
