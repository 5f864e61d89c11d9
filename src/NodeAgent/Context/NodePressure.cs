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

    /// <summary>Which of "DiskPressure", "MemoryPressure" and "PIDPressure" the node has.</summary>
    public IReadOnlyList<string> Conditions => Volatile.Read(ref _conditions);

    /// <summary>
    /// Called when <see cref="Conditions"/> has changed. Until the scheduler knows of a shortage, it sends pods that
    /// the node must refuse, such as the successor of the one that was just evicted.
    /// </summary>
    public Action Changed { get; set; } = static () => { };

    /// <summary>
    /// A condition outlasts its cause, to prevent flapping. The kubelet always holds it for the longest time; here that
    /// is reached only by one that keeps coming back, so that a single incident ends soon.
    /// </summary>
    public void Observe(IEnumerable<string> conditions, DateTimeOffset now)
    {
        foreach (string condition in conditions)
        {
            (DateTimeOffset at, TimeSpan hold) = _seen.GetValueOrDefault(condition);
            bool isRecent = now - at < hold + holdMax;
            _seen[condition] = (now, Conditions.Contains(condition) ? hold : _holds.After(isRecent ? hold : default));
        }

        IEnumerable<string> held =
            from item in _seen where now - item.Value.At < item.Value.Hold || item.Value.At == now select item.Key;
        string[] current = [.. held.Order()];
        if (!current.SequenceEqual(Conditions))
        {
            Volatile.Write(ref _conditions, current);
            Changed();
        }
    }
}
