using System.Text;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Notes the containers that the node stops for its own reasons, such as a shutdown. Many programs exit with 0 on
/// SIGTERM, and their unfinished work must not pass for a success.
/// </summary>
internal sealed class Interruptions(NodeSettings settings, Pod pod)
{
    public const string NetworkChange = "PodNetworkChanged";
    public const string DirectoryChange = "DataDirectoryChanged";

    /// <summary>What a shell reports for a process that SIGTERM has ended.</summary>
    private const int TerminatedExitCode = 143;

    /// <summary>False if the notes could not be written, as on a full disk.</summary>
    /// <param name="reason">The text of the notes: one of the constants, or nothing for a shutdown.</param>
    public bool TryNote(RuntimePod runtime, string reason = "")
    {
        try
        {
            foreach (RuntimeContainer container in runtime.Containers.Where(each => each.MayRun && MayFinish(each)))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(NoteOf(container))!);
                using FileStream note = File.Create(NoteOf(container));
                note.Write(Encoding.UTF8.GetBytes(reason));
                note.Flush(flushToDisk: true);
            }

            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    public RuntimePod ApplyTo(RuntimePod runtime) => settings.KeepsFiles
        ? runtime with { Containers = [.. runtime.Containers.Select(ApplyTo)] }
        : runtime;

    private RuntimeContainer ApplyTo(RuntimeContainer container)
    {
        if (!container.HasSucceeded || !File.Exists(NoteOf(container)))
        {
            return container;
        }

        (string reason, string cause) = File.ReadAllText(NoteOf(container)) switch
        {
            NetworkChange => (NetworkChange, "a change of the pod network"),
            DirectoryChange => (DirectoryChange, "a change of the node's data directory"),
            _ => ("NodeShutdown", "the node's shutdown"),
        };
        return container with
        {
            ExitCode = TerminatedExitCode,
            Reason = reason,
            Message = $"The container exited with 0 when {cause} stopped it",
        };
    }

    private bool MayFinish(RuntimeContainer attempt) => ContainerRules.AllOf(pod.Spec).Any(
        container => container.Name == attempt.Name && ContainerRestarts.PolicyOf(pod.Spec, container) != "Always");

    private string NoteOf(RuntimeContainer container) =>
        new PodFolder(settings.DataDirectory, pod.Metadata.Uid).InterruptionOf(container.Id);
}
