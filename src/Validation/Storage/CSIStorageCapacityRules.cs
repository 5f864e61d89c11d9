using Keelson.Objects.MetaV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Validation.Storage;

/// <summary>kubernetes, pkg/apis/storage/validation: ValidateCSIStorageCapacity and its update.</summary>
internal sealed class CSIStorageCapacityRules : RulesOf<CSIStorageCapacity>
{
    protected override void Check(CSIStorageCapacity value, FieldFaults errors)
    {
        LabelRules.CheckSelector(value.NodeTopology, FieldPath.Of("nodeTopology"), errors);
        errors.InvalidIf(
            FieldPath.Of("storageClassName"), value.StorageClassName, Names.FaultsOfSubdomain(value.StorageClassName));

        errors.InvalidIfNegative(FieldPath.Of("capacity"), value.Capacity ?? default);
    }

    protected override void CheckChange(CSIStorageCapacity value, CSIStorageCapacity before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!LabelSelector.AreEqual(value.NodeTopology, before.NodeTopology))
        {
            errors.Immutable(
                FieldPath.Of("nodeTopology"), FieldValue.Of(value.NodeTopology, LabelSelector.WriteJson));
        }

        if (value.StorageClassName != before.StorageClassName)
        {
            errors.Immutable(FieldPath.Of("storageClassName"), value.StorageClassName);
        }
    }
}
