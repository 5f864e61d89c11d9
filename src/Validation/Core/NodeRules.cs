using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Core;

/// <summary>kubernetes, pkg/apis/core/validation: ValidateNode, ValidateNodeUpdate.</summary>
internal sealed class NodeRules : RulesOf<Node>
{
    private const string OldTaints = "scheduler.alpha.kubernetes.io/taints";

    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Status = FieldPath.Of("status");

    protected override void Check(Node value, FieldFaults errors)
    {
        CheckTaints(value, errors);
        AvoidPodsRules.Check(value, errors.Strict);
        CheckAmounts(value.Status.Capacity, Status.Child("capacity"), errors);
        CheckAmounts(value.Status.Allocatable, Status.Child("allocatable"), errors);
    }

    protected override void CheckNew(Node value, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (value.Status.NodeInfo.Swap?.Capacity is <= 0 and var swap)
        {
            errors.Strict.Invalid(FieldPath.Of("metadata.nodeSwapStatus.capacity"), swap, "must be greater than zero");
        }

        DeclaredFeatureRules.Check(value.Status.DeclaredFeatures, errors);
        CheckRanges(value, errors);
    }

    protected override void CheckChange(Node value, Node before, FieldFaults errors)
    {
        int start = errors.Count;
        CheckRanges(value, errors);
        CheckDifference(value, before, errors);
        CheckRest(value, start, errors);
    }

    protected override void CheckStatusChange(Node value, Node before, FieldFaults errors) =>
        CheckDifference(value, before, errors);

    private static void CheckRanges(Node value, FieldFaults errors)
    {
        List<string> ranges = value.Spec.PodCIDRs ?? [];
        FieldPath field = Spec.Child("podCIDRs");
        for (int index = 0; index < ranges.Count; index++)
        {
            errors.InvalidIf(field.At(index), ranges[index], NetworkRules.ValidateRange(ranges[index]));
        }

        int wrong = ranges.Count > 1 ? ranges.FindIndex(static range => !NetworkRange.TryParse(range, out _)) : -1;
        if (wrong >= 0)
        {
            errors.Internal(
                field,
                "invalid PodCIDRs. failed to check with dual stack with error:"
                    + $"invalid CIDR[{wrong}]: <nil> (invalid CIDR address: {ranges[wrong]})");
        }

        if (wrong >= 0 || !NetworkRules.AreOfDifferentVersions(ranges))
        {
            errors.Invalid(field, ranges, "may specify no more than one CIDR for each IP family");
        }
    }

    private static void CheckDifference(Node value, Node before, FieldFaults errors)
    {
        CheckTaints(value, errors);
        CheckAmounts(value.Status.Capacity, Status.Child("capacity"), errors);
        CheckAmounts(value.Status.Allocatable, Status.Child("allocatable"), errors);
        DeclaredFeatureRules.Check(value.Status.DeclaredFeatures, errors);
        CheckAddresses(value.Status.Addresses ?? [], errors);
        List<string> old = before.Spec.PodCIDRs ?? [];
        if (old.Count > 0 && !old.SequenceEqual(value.Spec.PodCIDRs ?? []))
        {
            errors.Forbidden(
                Spec.Child("podCIDRs"), "node updates may not change podCIDR except from \"\" to valid");
        }

        if (before.Spec.ProviderID.Length > 0 && value.Spec.ProviderID != before.Spec.ProviderID)
        {
            errors.Forbidden(
                Spec.Child("providerID"), "node updates may not change providerID except from \"\" to valid");
        }

        if (value.Spec.ExternalID != before.Spec.ExternalID)
        {
            errors.Forbidden(Spec.Child("externalID"), "may not be updated");
        }
    }

    /// <summary>Upstream's path has the taints below the metadata.</summary>
    private static void CheckTaints(Node node, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of("metadata", "annotations");
        List<Taint> old = errors.Strict.ReadAnnotation(field, node.Metadata.Annotations, OldTaints, Taint.ReadJson);
        CheckTaints(old, field.Child(OldTaints), errors.Strict);
        CheckTaints(node.Spec.Taints ?? [], FieldPath.Of("metadata", "taints"), errors);
    }

    private static void CheckTaints(List<Taint> taints, FieldPath list, FieldFaults errors)
    {
        HashSet<(string Key, string Effect)> seen = [];
        for (int index = 0; index < taints.Count; index++)
        {
            Taint taint = taints[index];
            FieldPath field = list.At(index);
            errors.InvalidIf(field.Child("key"), taint.Key, Names.FaultsOfQualifiedName(taint.Key));
            if (Names.FaultsOfLabelValue(taint.Value) is { Count: > 0 } found)
            {
                errors.Invalid(field.Child("value"), taint.Value, string.Join(';', found));
            }

            if (taint.Effect.Length == 0)
            {
                errors.Required(field.Child("effect"));
            }
            else if (taint.Effect is not ("NoSchedule" or "PreferNoSchedule" or "NoExecute"))
            {
                errors.NotSupported(
                    field.Child("effect"), taint.Effect, "NoSchedule", "PreferNoSchedule", "NoExecute");
            }

            if (!seen.Add((taint.Key, taint.Effect)))
            {
                errors.Duplicate(
                    field, FieldValue.Of(taint, Taint.WriteJson), "taints must be unique by key and effect pair");
            }
        }
    }

    private static void CheckAmounts(Dictionary<string, Quantity>? amounts, FieldPath field, FieldFaults errors)
    {
        foreach ((string name, Quantity amount) in amounts ?? [])
        {
            ResourceRules.CheckAmount(name, amount, name.Length > 0 ? field.Child(name) : field.Key(""), errors);
        }
    }

    private static void CheckAddresses(List<NodeAddress> addresses, FieldFaults errors)
    {
        HashSet<(string Type, string Address)> seen = [];
        for (int index = 0; index < addresses.Count; index++)
        {
            if (!seen.Add((addresses[index].Type, addresses[index].Address)))
            {
                errors.Duplicate(
                    Status.Child("addresses").At(index), FieldValue.Of(addresses[index], NodeAddress.WriteJson));
            }
        }
    }
}
