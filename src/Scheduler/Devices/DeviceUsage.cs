using Keelson.Objects.ResourceV1;

namespace Keelson.Scheduler.Devices;

/// <summary>Which devices are allocated, wholly or in shares. Admin access takes nothing from anybody.</summary>
internal sealed class DeviceUsage
{
    private readonly Dictionary<DeviceId, List<DeviceRequestAllocationResult>> _uses = [];

    /// <summary>Rises with every change.</summary>
    public long Version { get; private set; }

    /// <summary>Is told the driver and the name of a pool whose devices were allocated or released.</summary>
    public Action<(string, string)>? PoolChanged { get; set; }

    public bool IsInUse(DeviceId device) => _uses.ContainsKey(device);

    /// <summary>Whether a claim has the whole device.</summary>
    public bool IsTaken(DeviceId device) =>
        _uses.GetValueOrDefault(device)?.Exists(static use => use.ShareID is null) == true;

    /// <summary>What the shares of a device take of one of its capacities.</summary>
    public Quantity ConsumedOf(DeviceId device, string capacity) => (_uses.GetValueOrDefault(device) ?? []).Aggregate(
        default(Quantity), (sum, use) => sum + (use.ConsumedCapacity?.GetValueOrDefault(capacity) ?? default));

    /// <summary>One claim's devices have changed.</summary>
    public void Replace(DeviceRequestAllocationResult[] before, DeviceRequestAllocationResult[] after)
    {
        Version++;
        foreach (DeviceRequestAllocationResult use in before.Concat(after))
        {
            PoolChanged?.Invoke((use.Driver, use.Pool));
        }

        foreach (DeviceRequestAllocationResult use in before.Where(static use => use.AdminAccess != true))
        {
            if (_uses[DeviceId.Of(use)] is var uses && uses.Remove(use) && uses.Count == 0)
            {
                _uses.Remove(DeviceId.Of(use));
            }
        }

        foreach (DeviceRequestAllocationResult use in after.Where(static use => use.AdminAccess != true))
        {
            _uses.TryAdd(DeviceId.Of(use), []);
            _uses[DeviceId.Of(use)].Add(use);
        }
    }
}
