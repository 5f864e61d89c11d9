using Keelson.Base.Tasks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// Starts and removes a pod that the API does not have. It has a control group and a log where other pods have theirs,
/// and one container, which runs the sandbox's own image.
/// </summary>
internal sealed class TrialPod(AgentContext agent)
{
    private const string Name = "trial";

    /// <summary>If pods have no memory left, the kernel ends this container and no other.</summary>
    private const int FirstToEnd = 1000;

    /// <summary>The processes and threads that runc needs to start a container, with room to spare.</summary>
    private const int TasksNeeded = 32;

    private readonly LogFiles _logs = new(agent.Settings);

    /// <summary>Why no pod can start; null if one can.</summary>
    /// <inheritdoc cref="TrialSandbox.FindErrorAsync"/>
    public async Task<string?> FindErrorAsync(bool hasPodNetwork, CancellationToken cancellation)
    {
        // The other classes would starve it on a busy node.
        var pod = new Pod
        {
            Metadata = new() { Namespace = TrialSandbox.Namespace, Name = TrialSandbox.Uid, Uid = TrialSandbox.Uid },
            Status = new() { QosClass = "Guaranteed" },
        };
        var trial = new TrialSandbox(agent.Runtime)
        {
            CgroupParent = agent.Cgroups.NameOf(pod),
            LogDirectory = agent.Settings.LogDirectory.Length > 0 ? _logs.FolderOf(pod) : "",
            Use = StartContainerAsync,
        };
        string? error = await trial.FindErrorAsync(hasPodNetwork, cancellation);
        // What remains has the same name at the next trial, which tries again.
        await RemoveFilesAsync(cancellation).IgnoreFailure();
        return error;
    }

    /// <summary>Writes a file where the volumes of pods and of claims are, which may be other disks.</summary>
    /// <returns>Only the failures.</returns>
    public IEnumerable<CheckResult> TryFolders() =>
        from folder in (string[])
            [Path.Combine(agent.Settings.DataDirectory, "pods"), DirectoryVolume.FolderOf(agent.Settings)]
        where agent.Settings.KeepsFiles && Directory.Exists(folder)
        let error = FindWriteError(folder)
        where error is not null
        select CheckResult.Of(CheckKinds.Folder, folder, error);

    /// <summary>After a failure, lists what the machine has run out of. The runtime's errors seldom say that.</summary>
    public IEnumerable<CheckResult> FindShortages()
    {
        if (agent.Cgroups.UsageOfAll() is { Tasks: (var count, > 0 and var limit) } pods && count + TasksNeeded > limit)
        {
            yield return CheckResult.Of(CheckKinds.Processes, pods.Group, $"{count} of {limit}");
        }

        string logs = agent.Settings.LogDirectory;
        if (Directory.Exists(logs) && NativeFiles.InodesOf(logs) is (0, > 0))
        {
            yield return CheckResult.Of(CheckKinds.Inodes, logs, "");
        }
    }

    private static string? FindWriteError(string folder)
    {
        try
        {
            string path = Path.Combine(folder, $".{TrialSandbox.Uid}");
            using var file = File.OpenHandle(
                path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, FileOptions.DeleteOnClose);
            RandomAccess.Write(file, [0], 0);
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
    }

    private async Task StartContainerAsync(string sandboxId, PodSandboxConfig sandbox, CancellationToken cancellation)
    {
        if (await agent.Runtime.FindSandboxImageAsync(cancellation) is not { } image)
        {
            return;
        }

        var container = new ContainerConfig
        {
            Name = Name,
            Image = image.Id,
            LogPath = sandbox.LogDirectory.Length > 0 ? $"{Name}/0.log" : "",
            Labels = sandbox.Labels,
            Resources = new() { OutOfMemoryScore = FirstToEnd },
            Security = new() { Namespaces = sandbox.Namespaces, DroppedCapabilities = ["ALL"] },
        };
        await agent.Runtime.StartContainerAsync(
            await agent.Runtime.CreateContainerAsync(sandboxId, container, sandbox, cancellation), cancellation);
    }

    private async Task RemoveFilesAsync(CancellationToken cancellation)
    {
        _logs.Remove(TrialSandbox.Uid);
        await agent.Cgroups.RemoveAsync([TrialSandbox.Uid], cancellation);
    }
}
