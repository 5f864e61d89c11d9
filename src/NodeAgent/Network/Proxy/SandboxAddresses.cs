using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// The addresses that the node's own pods have now, and whether the kernel's rules have them. The API server learns of
/// a new sandbox only after its containers have started, and not at all during an outage.
/// </summary>
/// <param name="pods">Contains the node's pods.</param>
internal sealed class SandboxAddresses(ILister<Pod> pods)
{
    private readonly Lock _lock = new();
    private readonly List<Assignment> _assignments = [];
    private Assignment[] _planned = [];

    /// <returns>Completes when rules with these addresses have been written.</returns>
    public Task Assign(Pod pod, IReadOnlyList<string> addresses)
    {
        lock (_lock)
        {
            if (_assignments.Find(
                assignment => assignment.Uid == pod.Metadata.Uid && assignment.Addresses.SequenceEqual(addresses))
                is not { } assignment)
            {
                _assignments.RemoveAll(assignment =>
                    assignment.Uid == pod.Metadata.Uid || assignment.Addresses.Intersect(addresses).Any()
                    || Find(assignment) is null);
                _assignments.Add(assignment = new Assignment(ObjectKey.Of(pod), pod.Metadata.Uid, addresses)
                {
                    Unlisted = pod.Metadata.Uid == TrialSandbox.Uid ? pod : null,
                });
            }

            return assignment.Written.Task;
        }
    }

    /// <summary>
    /// The pods with their sandboxes' addresses in their status, for the rules that are written next.
    /// </summary>
    public List<Pod> TakeForPlan()
    {
        lock (_lock)
        {
            _planned = [.. _assignments];
        }

        return
        [
            .. from item in _planned
               let pod = Find(item)
               where pod is not null
               select WithAddresses(pod, item.Addresses),
        ];
    }

    /// <summary>The kernel has the rules of the last plan.</summary>
    public void MarkWritten() => Array.ForEach(_planned, static assignment => assignment.Written.TrySetResult());

    private static Pod WithAddresses(Pod pod, IReadOnlyList<string> addresses) => new()
    {
        Metadata = pod.Metadata,
        Spec = pod.Spec,
        Status =
        {
            Phase = pod.Status.Phase,
            PodIP = addresses[0],
            PodIPs = [.. addresses.Select(static address => new PodIP { Ip = address })],
        },
    };

    private Pod? Find(Assignment assignment) =>
        pods.Find(assignment.Key.Namespace, assignment.Key.Name) is { } pod && pod.Metadata.Uid == assignment.Uid
            ? pod : assignment.Unlisted;

    private sealed record Assignment(ObjectKey Key, string Uid, IReadOnlyList<string> Addresses)
    {
        /// <summary>The pod of a check, which the API does not have; null for any other.</summary>
        public Pod? Unlisted { get; init; }

        public TaskCompletionSource Written { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
