using System.Security.Cryptography.X509Certificates;
using Keelson.Hosting.Local;
using Keelson.Hosting.Nodes;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Machines.Status;

/// <summary>What a node that reaches no master knows of itself.</summary>
/// <param name="Since">When a master responded last; null if the node has not counted itself as offline.</param>
/// <param name="Pods">The pods that have a running container; null if the runtime does not say.</param>
internal sealed record OfflineFacts(DateTimeOffset? Since, IReadOnlyList<string>? Pods)
{
    private const string Topic = "offline";

    /// <summary>Whether it has stored the objects for a start without a master.</summary>
    public bool IsAutonomous { get; init; }

    /// <summary>What the service itself has got. Its clock and its proxy may differ from this command's.</summary>
    public string? Reason { get; init; }

    /// <summary>Null if the node is online, and one of its masters is ready.</summary>
    public static async Task<OfflineFacts?> FindAsync(MachineFacts facts, TimeSpan timeout, TimeProvider time)
    {
        DateTimeOffset? since = facts.Runs ? NodeContact.FindOfflineSince(facts.Directory) : null;
        return since is null && facts.Servers.Any(static server => server.IsReady) ? null
            : new(since, await ListPodsAsync(facts.Directory, timeout, time))
            {
                IsAutonomous = HintFile.OfflineObjects.IsIn(facts.Directory),
                Reason = since is null ? null : NodeContact.FindOfflineReason(facts.Directory),
            };
    }

    public Finding Diagnose(DateTimeOffset now)
    {
        string contact = Since is { } since
            ? $"no master has responded since {since:u}, for {TaskDiagnosis.AgeOf(now - since)}"
            : "no master responds";
        string pods = Pods switch
        {
            null => "the container runtime does not say which pods run",
            [] => "no pod runs",
            [var only] => $"1 pod runs: {only}",
            _ => $"{Pods.Count} pods run: {string.Join(", ", Pods)}",
        };
        string advice = this switch
        {
            { Reason: { } reason } when reason.Contains(
                nameof(X509ChainStatusFlags.NotTimeValid), StringComparison.Ordinal) =>
                "the master's certificate is not valid at this machine's time: compare the clocks of the two",
            { IsAutonomous: true } =>
                "this node is autonomous: it runs its last pods, and catches up by itself when a master responds",
            _ => "after a boot, only static pods start before a master responds, unless the node is --autonomous",
        };
        return Finding.Warn(Topic, $"{contact}; {pods}{(Reason is null ? "" : $". It has got: {Reason}")}", advice);
    }

    private static async Task<string[]?> ListPodsAsync(string directory, TimeSpan timeout, TimeProvider time)
    {
        if (HintFile.Runtime.Read(directory) is not [{ Length: > 0 } socket])
        {
            return null;
        }

        using var deadline = new CancellationTokenSource(timeout, time);
        using var runtime = new CriRuntime(socket, time);
        try
        {
            IReadOnlyList<RuntimeContainer> containers = await runtime.ListContainersAsync("", deadline.Token);
            return
            [
                .. (await runtime.ListPodSandboxAsync("", deadline.Token))
                    .Where(sandbox => containers.Any(each => each.IsRunning && each.SandboxId == sandbox.Id))
                    .Select(static sandbox => $"{sandbox.Pod.Namespace}/{sandbox.Pod.Name}")
                    .Distinct().Order(StringComparer.Ordinal),
            ];
        }
        catch (Exception exception) when (exception is RuntimeException or OperationCanceledException)
        {
            // A runtime that is down has a finding of its own.
            return null;
        }
    }
}
