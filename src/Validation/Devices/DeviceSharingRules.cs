using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>
/// Devices that share counters, and capacities that claims share (kubernetes, pkg/apis/resource/validation:
/// validateCounterSet, validateDeviceCounterConsumption, validateRequestPolicy).
/// </summary>
internal static class DeviceSharingRules
{
    private const int SetsMax = 8;
    private const int UsesMax = 2;
    private const int CountersMax = 32;
    private const int ValuesMax = 10;

    public static void CheckSets(List<CounterSet>? sets, FieldPath field, FieldFaults errors)
    {
        DeviceRules.CheckSet(sets, new(SetsMax, set => set.Name, "name"), field, errors, (set, path) =>
            CheckCounters(set.Name, path.Child("name"), set.Counters, path.Child("counters"), errors));
    }

    public static void Check(Device device, FieldPath field, FieldFaults errors)
    {
        var shape = new KeyedListLimits<DeviceCounterConsumption>(UsesMax, use => use.CounterSet, "counterSet");
        DeviceRules.CheckSet(device.ConsumesCounters, shape, field.Child("consumesCounters"), errors, (use, path) =>
            CheckCounters(use.CounterSet, path.Child("counterSet"), use.Counters, path.Child("counters"), errors));
        foreach ((string name, DeviceCapacity capacity) in device.Capacity ?? [])
        {
            FieldPath path = field.Child("capacity").Key(name).Child("requestPolicy");
            if (capacity.RequestPolicy is not null && device.AllowMultipleAllocations != true)
            {
                errors.Forbidden(path, "allowMultipleAllocations must be true");
            }
            else if (capacity.RequestPolicy is { } policy)
            {
                CheckPolicy(policy, capacity.Value, path, errors);
            }
        }
    }

    public static void CheckRequests(CapacityRequirements? capacity, FieldPath field, FieldFaults errors)
    {
        foreach ((string name, Quantity amount) in capacity?.Requests ?? [])
        {
            DeviceRules.CheckQualifiedName(name, field.Child("requests").Key(name), errors);
            CheckWithin("request", amount, amount, field.Child("requests").Key(name), errors);
        }
    }

    private static void CheckCounters(
        string set, FieldPath name, Dictionary<string, Counter>? counters, FieldPath field, FieldFaults errors)
    {
        if (errors.Require(name, set))
        {
            errors.InvalidIf(name, set, Names.FaultsOfDnsLabel(set));
        }

        if (counters is not { Count: > 0 })
        {
            errors.Required(field);
            return;
        }

        if (counters.Count > CountersMax)
        {
            errors.TooMany(field, counters.Count, CountersMax);
            return;
        }

        foreach (string key in counters.Keys)
        {
            errors.InvalidIf(field, key, Names.FaultsOfDnsLabel(key));
        }
    }

    private static void CheckPolicy(CapacityRequestPolicy policy, Quantity whole, FieldPath field, FieldFaults errors)
    {
        bool hasValues = policy.ValidValues is { Count: > 0 };
        if (hasValues && policy.ValidRange is not null)
        {
            errors.Forbidden(field, "exactly one policy can be specified, cannot specify \"validValues\" and "
                + "\"validRange\" at the same time");
        }
        else if (policy.Default is not { } usual)
        {
            if (hasValues || policy.ValidRange is not null)
            {
                errors.Required(
                    field.Child("default"), $"required when {(hasValues ? "validValues" : "validRange")} is defined");
            }
        }
        else if (hasValues)
        {
            CheckValues(policy.ValidValues!, usual, whole, field.Child("validValues"), errors);
        }
        else if (policy.ValidRange is { } range)
        {
            CheckRange(range, usual, whole, field.Child("validRange"), errors);
        }
    }

    private static void CheckValues(
        List<Quantity> values, Quantity usual, Quantity whole, FieldPath field, FieldFaults errors)
    {
        for (int index = 1; index < values.Count; index++)
        {
            if (values[index] < values[index - 1])
            {
                errors.Invalid(field.At(index), values[index], "values must be sorted in ascending order");
            }
        }

        static string KeyOf(Quantity value) => value.Value.ToString("0.#########", CultureInfo.InvariantCulture);
        List<Quantity> visited = DeviceRules.CheckSet(values, new(ValuesMax, KeyOf), field, errors, (value, path) =>
            CheckWithin("option", value, whole, path, errors));
        // Upstream does not find the default in an overlong list either.
        if (!visited.Contains(usual))
        {
            errors.Invalid(field, usual, "default value is not valid according to the requestPolicy");
        }
    }

    private static void CheckRange(
        CapacityRequestPolicyRange range, Quantity usual, Quantity whole, FieldPath field, FieldFaults errors)
    {
        if (range.Min is not { } min)
        {
            errors.Required(field.Child("min"), "required when validRange is defined");
            return;
        }

        CheckWithin("min", min, whole, field.Child("min"), errors);
        if (usual < min)
        {
            errors.Invalid(field.Child("min"), usual, $"default is less than min: {min}");
        }

        if (min > range.Max)
        {
            errors.Invalid(field.Child("max"), min, $"min is larger than max: {range.Max}");
        }

        CheckWithin("max", range.Max ?? whole, whole, field.Child("max"), errors);
        if (usual > range.Max)
        {
            errors.Invalid(field.Child("max"), usual, $"default is more than max: {range.Max}");
        }

        if (range.Step is not { } step)
        {
            return;
        }

        if (step.Value <= 0 || min + step > whole)
        {
            errors.Invalid(field.Child("step"), step, step.Value <= 0
                ? "must be greater than zero"
                : $"one step {min + step} is larger than capacity value: {whole}");
        }

        foreach (Quantity amount in new[] { usual, range.Max ?? min }.Distinct()
            .Where(amount => step.Value > 0 && (amount.Value - min.Value) % step.Value != 0))
        {
            errors.Invalid(
                field.Child("step"), amount, $"value is not a multiple of a given step ({step}) from ({min})");
        }
    }

    private static void CheckWithin(string name, Quantity amount, Quantity whole, FieldPath field, FieldFaults errors)
    {
        if (amount < default(Quantity))
        {
            errors.InvalidIfNegative(field, amount);
        }
        else if (amount > whole)
        {
            errors.Invalid(field, amount, $"{name} is larger than capacity value: {whole}");
        }
    }
}
