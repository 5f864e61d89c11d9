using Keelson.Base;
using Keelson.Controllers.Plans;

namespace Keelson.Controllers.DaemonSets;

/// <summary>
/// When the failed pods of one generation of a DaemonSet may be replaced: on each node the first at once, then after 1,
/// 2, 4 seconds and so on. A node that rejects the pod would otherwise get new ones as fast as it can.
/// </summary>
internal sealed class FailureBackoff
{
    /// <summary>As upstream (kubernetes, cmd/kube-controller-manager/app/apps.go).</summary>
    private static readonly ExponentialBackoff Backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(15));

    private readonly Dictionary<string, (TimeSpan At, TimeSpan Pause)> _byNode = new(StringComparer.Ordinal);

    /// <summary>How long a failed pod must stay on the node. A result of zero also records its replacement.</summary>
    public TimeSpan Take(string node, Moment now)
    {
        bool isKnown = _byNode.TryGetValue(node, out (TimeSpan At, TimeSpan Pause) last);
        if (isKnown && last.At + last.Pause > now.Elapsed)
        {
            return last.At + last.Pause - now.Elapsed;
        }

        _byNode[node] = (now.Elapsed, Backoff.After(last.Pause));
        return TimeSpan.Zero;
    }

    /// <summary>Drops the nodes on which nothing has failed for long.</summary>
    public void Expire(Moment now)
    {
        foreach ((string node, (TimeSpan at, _)) in _byNode)
        {
            if (now.Elapsed - at > Backoff.Longest * 2)
            {
                _byNode.Remove(node);
            }
        }
    }
}
