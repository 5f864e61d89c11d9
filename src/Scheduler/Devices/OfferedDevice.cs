using Keelson.Cel;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Values;
using Keelson.Objects.ResourceV1;

namespace Keelson.Scheduler.Devices;

/// <summary>A device of a ResourceSlice, with what selectors have said about it.</summary>
internal sealed class OfferedDevice(Device spec, DevicePool pool, NodeReach reach)
{
    /// <summary>A cluster has few different selectors at a time. Beyond this many, they are evaluated anew.</summary>
    private const int VerdictsMax = 8;

    private readonly List<(CelProgram Selector, CelValue Verdict)> _verdicts = [];

    public DeviceId Id { get; } = new(pool.Driver, pool.Name, spec.Name);

    public Device Spec => spec;

    public DevicePool Pool => pool;

    public NodeReach Reach => reach;

    /// <summary>Several claims can have it, as far as its capacity goes.</summary>
    public bool IsShareable => spec.AllowMultipleAllocations == true;

    /// <summary>True, false, or anything else that the expression gave, such as an error.</summary>
    public CelValue Evaluate(CelProgram selector, SearchBudget budget)
    {
        foreach ((CelProgram known, CelValue verdict) in _verdicts)
        {
            if (known == selector)
            {
                return verdict;
            }
        }

        CelBindings bindings = DeviceExpressions.Bind(Id.Driver, spec);
        CelResult result = selector.Evaluate(bindings, new CelBudget(CelProgram.CostMax));
        if (_verdicts.Count == VerdictsMax)
        {
            _verdicts.RemoveAt(0);
        }

        _verdicts.Add((selector, result.Value));
        budget.Spend(result.Cost);
        return result.Value;
    }

    /// <param name="name">The name with its domain. A driver may leave out its own domain.</param>
    public DeviceAttribute? FindAttribute(string name) => spec.Attributes?.GetValueOrDefault(name)
        ?? (name.Length > Id.Driver.Length && name[Id.Driver.Length] == '/'
            && name.StartsWith(Id.Driver, StringComparison.Ordinal)
            ? spec.Attributes?.GetValueOrDefault(name[(Id.Driver.Length + 1)..])
            : null);
}
