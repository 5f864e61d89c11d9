using System.Text;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Runtime;
using ContainerState = Keelson.NodeAgent.Cri.Messages.ContainerState;
using ContainerStatus = Keelson.NodeAgent.Cri.Messages.ContainerStatus;

namespace Keelson.NodeAgent.Cri;

/// <summary>
/// The termination message of a container: what it wrote to its message file or, optionally, the tail of its log if it
/// failed without one (kubernetes, pkg/kubelet/kuberuntime/kuberuntime_container.go: getTerminationMessage).
/// </summary>
internal static class TerminationMessage
{
    // kubernetes, pkg/kubelet/container/runtime.go
    private const int BytesMax = 4096;
    private const int LogBytesMax = 2048;
    private const int LogLinesMax = 80;

    /// <summary>Empty if there is none.</summary>
    public static string Of(ContainerStatus status)
    {
        if (status.State != ContainerState.ContainerExited)
        {
            return "";
        }

        try
        {
            string written = ReadFile(status);
            return written.Length == 0 && TakesLog(status) && File.Exists(status.LogPath)
                ? ContainerLogTail.Read(status.LogPath, LogLinesMax, LogBytesMax)
                : written;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"Error on reading termination log: {exception.Message}";
        }
    }

    private static bool TakesLog(ContainerStatus status) => status.ExitCode != 0
        && status.Labels.TryGetValue(ContainerLabels.MessagePolicy, out string? policy)
        && policy == "FallbackToLogsOnError";

    private static string ReadFile(ContainerStatus status)
    {
        if (!status.Labels.TryGetValue(ContainerLabels.MessagePath, out string? path)
            || status.Mounts.FirstOrDefault(mount => mount.ContainerPath == path) is not { } mount
            || !File.Exists(mount.HostPath))
        {
            return "";
        }

        using FileStream file = File.OpenRead(mount.HostPath);
        // If the file is too long, its end is the more useful part.
        file.Position = Math.Max(0, file.Length - BytesMax);
        byte[] bytes = new byte[BytesMax];
        return Encoding.UTF8.GetString(bytes, 0, file.ReadAtLeast(bytes, BytesMax, throwOnEndOfStream: false));
    }
}
