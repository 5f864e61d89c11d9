namespace Keelson.Validation;

/// <summary>Base class of a kind's rules; by default nothing is checked.</summary>
internal abstract class RulesOf<T> : IKindRules
    where T : KubernetesObject
{
    void IKindRules.CheckNew(KubernetesObject value, FieldFaults faults) => CheckNew((T)value, faults);

    void IKindRules.CheckChange(KubernetesObject value, KubernetesObject before, FieldFaults faults) =>
        CheckChange((T)value, (T)before, faults);

    void IKindRules.CheckStatusChange(KubernetesObject value, KubernetesObject before, FieldFaults faults) =>
        CheckStatusChange((T)value, (T)before, faults);

    /// <summary>Validates every object, new or updated, beyond the limits in the descriptions.</summary>
    protected abstract void Check(T value, FieldFaults errors);

    protected virtual void CheckNew(T value, FieldFaults errors) => CheckWhole(value, errors);

    protected virtual void CheckChange(T value, T before, FieldFaults errors) => CheckWhole(value, errors);

    protected virtual void CheckStatusChange(T value, T before, FieldFaults errors)
    {
    }

    /// <summary>Runs the kind's own rules, in Kubernetes' order, then the limits in the descriptions.</summary>
    protected void CheckWhole(T value, FieldFaults errors)
    {
        int start = errors.Count;
        Check(value, errors);
        CheckRest(value, start, errors);
    }

    /// <summary>
    /// Checks the limits in the descriptions, except for fields that have errors since <paramref name="start"/>.
    /// </summary>
    protected static void CheckRest(T value, int start, FieldFaults errors) =>
        errors.Overlap(start, () => value.CheckFields(path: null, errors));
}
