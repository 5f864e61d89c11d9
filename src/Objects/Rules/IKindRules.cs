namespace Keelson.Objects.Rules;

/// <summary>Validation rules of a kind, beyond the types of its fields. Defaults were already applied.</summary>
internal interface IKindRules
{
    /// <summary>Validates a new object.</summary>
    void CheckNew(KubernetesObject value, FieldFaults faults);

    /// <summary>Validates an updated object and its changes.</summary>
    void CheckChange(KubernetesObject value, KubernetesObject before, FieldFaults faults);

    /// <summary>Validates an update of the status; all other fields are unchanged.</summary>
    void CheckStatusChange(KubernetesObject value, KubernetesObject before, FieldFaults faults);
}
