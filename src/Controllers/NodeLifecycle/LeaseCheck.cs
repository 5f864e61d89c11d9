using System.Collections.Concurrent;
using Keelson.Base;
using Keelson.Controllers.Plans;
using Keelson.Objects.CoordinationV1;

namespace Keelson.Controllers.NodeLifecycle;

/// <summary>
/// Reads a node's lease from the API server before the node is declared unreachable. The silence may be that of a
/// lagging cache or of the server itself, and then it concerns all nodes at once.
/// </summary>
internal sealed class LeaseCheck(Heartbeats heartbeats)
{
    private static readonly Plan Later = new() { RequeueAfter = RetryDelays.AfterFailure };

    /// <summary>The nodes whose last check got no response.</summary>
    private readonly ConcurrentDictionary<string, bool> _unanswered = new(StringComparer.Ordinal);

    public void Forget(string node) => _unanswered.TryRemove(node, out _);

    /// <summary>The plan itself, unless it declares the node unreachable.</summary>
    public Plan Guard(string node, Plan plan)
    {
        if (plan.Writes is not [Write.UpdateStatus])
        {
            Forget(node);
            return plan;
        }

        bool followsOutage = !_unanswered.TryAdd(node, true);
        return new Plan
        {
            Query = new ServerQuery.Current(
                Lease.Definition, new ObjectKey(WellKnown.NodeLeaseNamespace, node), Decide),

            // There may be no lease, or on another API server no right to read it. Then the cache decides.
            WhenRefused = refusal => refusal.Code is 429 or > 500 ? Later : Decide(null),
        };

        Plan Decide(KubernetesObject? found)
        {
            Forget(node);
            if (found is Lease lease)
            {
                heartbeats.Observe(lease);
            }

            if (followsOutage)
            {
                // The node could not report either, and needs time to reconnect.
                heartbeats.MarkSeen(node);
            }

            return heartbeats.AgeOf(node) < NodePlan.Grace ? Later : plan;
        }
    }
}
