using System.Net;
using System.Text;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Network;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Proxy;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// Tries users' Services. One has failed only if all its pods accept a connection and its own address does not, so
/// neither a network policy nor an application that is down counts.
/// </summary>
internal sealed class ServiceCensus(AgentContext agent, NodeNetwork network, PodCalls calls)
{
    /// <summary>Each node takes others, and always the same, so that a fault does not come and go.</summary>
    private const int ServicesMax = 20;

    private const int BackendsMax = 5;

    /// <summary>The rules follow a change of the pods with a delay.</summary>
    private const int TriesMax = 3;

    /// <returns>Only the failures.</returns>
    public async Task<CheckResult[]> RunAsync(IPFamily family, CancellationToken cancellation)
    {
        IEnumerable<ObjectKey> chosen =
            from service in agent.Services?.List() ?? []
            let key = ObjectKey.Of(service)
            where !WellKnown.IsOfCheck(key.Namespace, key.Name)
            orderby Hash64.Compute(Encoding.UTF8.GetBytes($"{agent.NodeName}/{key}"))
            where Find(key, family) is not null
            select key;
        CheckResult?[] failures =
            await Task.WhenAll(chosen.Take(ServicesMax).Select(key => FindFailureAsync(key, family, cancellation)));
        return [.. failures.OfType<CheckResult>()];
    }

    private PodService? Find(ObjectKey key, IPFamily family) =>
        network.FindPodService(key, family) is { Backends.Count: <= BackendsMax } service ? service : null;

    private async Task<CheckResult?> FindFailureAsync(ObjectKey key, IPFamily family, CancellationToken cancellation)
    {
        for (int count = 1; Find(key, family) is { } service; count++)
        {
            IPEndPoint[] all = [service.Address, .. service.Backends];
            if (await Task.WhenAll(all.Select(calls.KnockAsync)) is not [{ IsAccepted: false } own, .. var pods]
                || !Array.TrueForAll(pods, static pod => pod.IsAccepted))
            {
                break;
            }

            if (count == TriesMax)
            {
                return CheckResult.Of(CheckKinds.UsersService, $"{key} at {service.Address}", own.Text);
            }

            await Task.Delay(RetryDelays.AfterFailure, agent.Time, cancellation);
        }

        return null;
    }
}
