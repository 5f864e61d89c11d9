using Keelson.Objects;

namespace Keelson.Simulation.ControlPlane;

/// <summary>Has no workload; checks a guarantee for all scenarios: objects do not outlive their owners.</summary>
internal sealed class OwnerCheck : IScenario
{
    private readonly SortedDictionary<string, KubernetesObject> _objects = new(StringComparer.Ordinal);

    public Task RunAsync() => Task.CompletedTask;

    public void Observe(ObjectChange change)
    {
        if (change.After is { } value)
        {
            _objects[change.Key] = value;
        }
        else
        {
            _objects.Remove(change.Key);
        }
    }

    public Task<string?> FindUnfinishedAsync()
    {
        HashSet<string> uids = [.. _objects.Values.Select(static value => value.Metadata.Uid)];
        string? left = _objects.FirstOrDefault(pair =>
            pair.Value.Metadata.OwnerReferences is { Count: > 0 } owners
            && owners.TrueForAll(owner => ObjectChange.Shows(owner) && !uids.Contains(owner.Uid))).Key;
        return Task.FromResult(left is null ? null : $"{left} has outlived its owner");
    }
}
