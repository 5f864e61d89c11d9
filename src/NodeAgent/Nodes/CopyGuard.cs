using Keelson.Base;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logging;
using Keelson.Objects.CoordinationV1;

namespace Keelson.NodeAgent.Nodes;

/// <summary>Follows <see cref="CopyRules"/>. Each method throws <see cref="NodeCopyException"/> to yield.</summary>
internal sealed class CopyGuard(AgentContext agent, NodeDescription own)
{
    private readonly TaskCompletionSource<NodeCopyException> _yielded =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The boot that has stayed silent. A registration that is repeated does not wait for it again.</summary>
    private string? _silentBoot;

    /// <summary>Completes when this agent has to stop.</summary>
    public Task<NodeCopyException> Yielded => _yielded.Task;

    /// <returns>The Node, when a starting agent may report as it.</returns>
    /// <exception cref="NodeNameKeptException">The agent has to wait, and to try again.</exception>
    public async Task<Node> AwaitNameAsync(Node registered, CancellationToken cancellation)
    {
        string boot = registered.Status.NodeInfo.BootID;
        NameClaim claim = CopyRules.OnStart(registered, own.System);
        if ((claim == NameClaim.Wait || (claim == NameClaim.Listen && boot != _silentBoot))
            && await HearsHeartbeatAsync(registered, cancellation))
        {
            throw Yield();
        }

        if (claim == NameClaim.Wait)
        {
            throw new NodeNameKeptException(
                $"the autonomous node {agent.NodeName} was last seen on other hardware, where it may still be running. "
                + $"If this machine replaces that one, run `kubectl annotate node {agent.NodeName} "
                + $"{WellKnown.AutonomousAnnotation}-` on a master");
        }

        _silentBoot = boot;
        return CopyRules.Unmark(registered, own.System) is { } unmarked
            ? await agent.Client.UpdateAsync(unmarked, cancellation)
            : registered;
    }

    /// <returns>The Node, over which a running agent may write its status.</returns>
    public async Task<Node> KeepNameAsync(Node registered, CancellationToken cancellation) =>
        CopyRules.OnHeartbeat(registered, own.System) switch
        {
            NameClaim.Yield => throw Yield(),
            // The update fails if the other machine has marked this one first.
            NameClaim.Defend => await agent.Client.UpdateAsync(CopyRules.MarkCopy(registered), cancellation),
            _ => registered,
        };

    private NodeCopyException Yield()
    {
        var copy = new NodeCopyException($"another machine runs as the node {agent.NodeName}");
        _yielded.TrySetResult(copy);
        return copy;
    }

    private async Task<bool> HearsHeartbeatAsync(Node registered, CancellationToken cancellation)
    {
        agent.Logger.OtherMachineAwaited(agent.NodeName);
        DateTimeOffset? first = await ReadRenewalAsync(cancellation);
        TimeSpan time = CopyRules.ListeningTimeOf(registered, own.System, agent.Time.GetUtcNow() - first ?? default);
        for (DateTimeOffset end = agent.Clock.Now + time; agent.Clock.Now < end;)
        {
            await Task.Delay(RetryDelays.UntilOthersAct, agent.Time, cancellation);
            if (await ReadRenewalAsync(cancellation) is { } latest && latest != first)
            {
                return true;
            }
        }

        return false;
    }

    private async Task<DateTimeOffset?> ReadRenewalAsync(CancellationToken cancellation) =>
        (await agent.Client.FindAsync<Lease>(WellKnown.NodeLeaseNamespace, agent.NodeName, cancellation))
        ?.Spec.RenewTime;
}
