using Keelson.Machines.Plans;

namespace Keelson.Tools.Rollouts;

/// <summary>How the operator wants a rollout to proceed. <see cref="Release"/> explains each value.</summary>
internal sealed record RolloutPace(TimeSpan Timeout, TimeSpan Soak, TimeSpan Watch, string? First)
{
    /// <summary>A new attempt, which has no contents yet.</summary>
    public Release CreateRelease() =>
        new($"{Guid.NewGuid()}", "", [], [], Timeout) { Soak = Soak, Watch = Watch, First = First };
}
