namespace Keelson.EtcdServer.Proxies;

/// <summary>Which member a gateway tries first, and which ones after it. Any thread.</summary>
/// <param name="retryDelay">How long an unreachable target is tried last.</param>
internal sealed class TargetSelector(IReadOnlyList<ProxyTarget> targets, TimeSpan retryDelay, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ProxyTarget, long> _failedAt = [];
    private long _turn;

    /// <summary>
    /// By priority, then in weighted round robin. Failed targets are tried when no other responds, since they may be
    /// back.
    /// </summary>
    public IReadOnlyList<ProxyTarget> Order()
    {
        lock (_lock)
        {
            long turn = _turn++;
            return
            [
                .. targets.GroupBy(target => (HasFailed(target), target.Priority)).OrderBy(static group => group.Key)
                    .SelectMany(group => Rotate([.. group], turn)),
            ];
        }
    }

    public void NoteFailed(ProxyTarget target)
    {
        lock (_lock)
        {
            _failedAt[target] = time.GetTimestamp();
        }
    }

    public void NoteReached(ProxyTarget target)
    {
        lock (_lock)
        {
            _failedAt.Remove(target);
        }
    }

    private static IEnumerable<ProxyTarget> Rotate(ProxyTarget[] equals, long turn)
    {
        long ticket = turn % equals.Sum(ShareOf);
        int first = 0;
        while ((ticket -= ShareOf(equals[first])) >= 0)
        {
            first++;
        }

        return [.. equals[first..], .. equals[..first]];
    }

    private static int ShareOf(ProxyTarget target) => Math.Max(1, target.Weight);

    private bool HasFailed(ProxyTarget target) =>
        _failedAt.TryGetValue(target, out long failed) && time.GetElapsedTime(failed) < retryDelay;
}
