using Keelson.Base;

namespace Keelson.NodeAgent.Context;

/// <summary>The resources that the node is short of, as its conditions name them.</summary>
/// <param name="holdMax">The longest that a condition outlasts its cause.</param>
internal sealed class NodePressure(TimeSpan holdMax)
{
    private static readonly TimeSpan FirstHold = TimeSpan.FromSeconds(15);

    private readonly ExponentialBackoff _holds = new(FirstHold < holdMax ? FirstHold : holdMax, holdMax);
    private readonly Dictionary<string, (DateTimeOffset At, TimeSpan Hold)> _seen = new(StringComparer.Ordinal);
    private IReadOnlyList<string> _conditions = [];

    /// <summary>"MemoryPressure", "DiskPressure", or none.</summary>
    public IReadOnlyList<string> Conditions => Volatile.Read(ref _conditions);

    /// <summary>
    /// A condition outlasts its cause, to prevent flapping. The kubelet always holds it for the longest time; here that
    /// is reached only by one that keeps coming back, so that a single incident ends soon.
    /// </summary>
    public void Observe(IEnumerable<string> conditions, DateTimeOffset now)
    {
        foreach (string one in conditions)
        {
            (DateTimeOffset at, TimeSpan hold) = _seen.GetValueOrDefault(one);
            bool isRecent = now - at < hold + holdMax;
            _seen[one] = (now, Conditions.Contains(one) ? hold : _holds.After(isRecent ? hold : default));
        }

        IEnumerable<string> held =
            from one in _seen where now - one.Value.At < one.Value.Hold || one.Value.At == now select one.Key;
        Volatile.Write(ref _conditions, [.. held.Order()]);
    }
}
