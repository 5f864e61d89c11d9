using System.Collections.Concurrent;
using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Values;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Confirms that a pod was deleted before the node erases its files. A list also lacks a pod that the API server cannot
/// decode, and that one may be repaired.
/// </summary>
internal sealed class MissingPods(AgentContext agent)
{
    private readonly ConcurrentDictionary<string, Action> _checks = new(StringComparer.Ordinal);

    /// <summary>
    /// Asks with an empty patch of the status: a node's get is forbidden for deleted and undecodable pods alike.
    /// </summary>
    public async Task<bool> IsGoneAsync(PodIdentity pod, CancellationToken cancellation)
    {
        var request = new ApiRequest(ApiVerb.Patch, Pod.Definition)
        {
            Namespace = pod.Namespace,
            Name = pod.Name,
            Subresource = "status",
            Patch = "{}"u8.ToArray(),
            PatchType = PatchType.Merge,
            IsDryRun = true,
        };
        try
        {
            return !PathSegment.IsValid(pod.Namespace) || !PathSegment.IsValid(pod.Name)
                || ((Pod)await agent.Client.Connection.SendAsync(request, cancellation)).Metadata.Uid != pod.Uid;
        }
        catch (ApiException exception) when (exception.Code is 400 or 403 or 404 or 422)
        {
            // Admission refuses only what was decoded, such as another node's pod of this name.
            return true;
        }
        catch (ApiException exception) when (exception.Code == 500)
        {
            agent.Logger.PodSyncFailed(pod.ToString(), exception.Message);
            return false;
        }
    }

    /// <summary>Asks in the background, until the pod is gone or <see cref="Cancel"/> is called.</summary>
    public void Confirm(PodIdentity pod, Action whenGone, CancellationToken stopping)
    {
        if (_checks.TryAdd(pod.Uid, whenGone))
        {
            _ = new ServerLoops(agent.Time, agent.Logger, stopping).RunAsync(stop => PollAsync(pod, whenGone, stop));
        }
    }

    /// <summary>Ends the check for a pod that is back.</summary>
    public void Cancel(string uid) => _checks.TryRemove(uid, out _);

    private async Task PollAsync(PodIdentity pod, Action whenGone, CancellationToken cancellation)
    {
        // Leave the caller's thread, which delivers the same event to others.
        await Task.Yield();
        while (_checks.GetValueOrDefault(pod.Uid) == whenGone)
        {
            try
            {
                if (await IsGoneAsync(pod, cancellation) && _checks.TryRemove(new(pod.Uid, whenGone)))
                {
                    whenGone();
                    return;
                }
            }
            catch (Exception exception) when (ApiException.IsFailedRequest(exception))
            {
                // The heartbeat logs why the API server cannot be reached.
            }

            await Task.Delay(RetryDelays.AfterLastingFailure, agent.Time, cancellation);
        }
    }
}
