using Keelson.Objects.ResourceV1;

namespace Keelson.Scheduler.Devices;

/// <summary>
/// How much of a device a request consumes (dynamic-resource-allocation, structured/internal: consumable_capacity.go).
/// </summary>
internal static class CapacityShares
{
    /// <summary>By capacity; null if even the unused device cannot give what is asked for.</summary>
    public static Dictionary<string, Quantity>? Of(Device device, Dictionary<string, Quantity>? requests)
    {
        if (requests?.Keys.All(name => device.Capacity?.ContainsKey(name) == true) == false)
        {
            return null;
        }

        Dictionary<string, Quantity> shares = new(StringComparer.Ordinal);
        foreach ((string name, DeviceCapacity capacity) in device.Capacity ?? [])
        {
            Quantity? share = requests?.TryGetValue(name, out Quantity asked) == true
                ? RoundUp(asked, capacity.RequestPolicy)
                : capacity.RequestPolicy?.Default ?? capacity.Value;
            if (!(share <= capacity.Value))
            {
                return null;
            }

            shares[name] = share.Value;
        }

        return shares;
    }

    /// <summary>Null if the policy allows nothing as large.</summary>
    private static Quantity? RoundUp(Quantity asked, CapacityRequestPolicy? policy)
    {
        if (policy?.ValidRange is not { Min: { } min } range)
        {
            return policy?.ValidValues is [_, ..] values
                ? values.Where(value => value >= asked).Select(static value => (Quantity?)value).Min()
                : asked;
        }

        Quantity share = asked <= min ? min : range.Step?.Value is > 0 and var step ? StepUp(asked, min, step) : asked;
        return share > range.Max || share < asked ? null : share;
    }

    private static Quantity StepUp(Quantity asked, Quantity min, long step)
    {
        Int128 steps = ((Int128)asked.Value - min.Value + step - 1) / step;
        return Quantity.Of((long)Int128.Min(min.Value + (steps * step), long.MaxValue), QuantityFormat.BinarySI);
    }
}
