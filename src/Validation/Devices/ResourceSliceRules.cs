using System.Text.RegularExpressions;
using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>kubernetes, pkg/apis/resource/validation: ValidateResourceSlice, ValidateResourceSliceUpdate.</summary>
internal sealed partial class ResourceSliceRules : RulesOf<ResourceSlice>
{
    private const int DevicesMax = 128;
    private const int PropertiesMax = 32;
    private const int TextLengthMax = 64;
    private const string OneNodeSelection =
        "exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required";

    private static readonly FieldPath Spec = FieldPath.Of("spec");
    private static readonly FieldPath Pool = Spec.Child("pool");
    private static readonly FieldPath NodeName = Spec.Child("nodeName");

    protected override void Check(ResourceSlice value, FieldFaults errors)
    {
        CheckOwner(value.Spec, errors);
        CheckContent(value.Spec, errors);
    }

    protected override void CheckChange(ResourceSlice value, ResourceSlice before, FieldFaults errors)
    {
        CheckOwner(value.Spec, errors);
        CheckSame(value.Spec.Pool.Name, before.Spec.Pool.Name, Pool.Child("name"), errors);
        CheckSame(value.Spec.Driver, before.Spec.Driver, Spec.Child("driver"), errors);
        CheckSame(value.Spec.NodeName, before.Spec.NodeName, NodeName, errors);
        CheckContent(value.Spec, errors);
    }

    private static void CheckSame(string? value, string? before, FieldPath field, FieldFaults errors)
    {
        if (value != before)
        {
            errors.Immutable(field, value);
        }
    }

    private static void CheckOwner(ResourceSliceSpec spec, FieldFaults errors)
    {
        VolumeSourceRules.CheckDriver(spec.Driver, Spec.Child("driver"), errors);
        DeviceRules.CheckPool(spec.Pool.Name, Pool.Child("name"), errors);
        if (spec.Pool.ResourceSliceCount <= 0)
        {
            errors.Invalid(
                Pool.Child("resourceSliceCount"), spec.Pool.ResourceSliceCount, "must be greater than zero");
        }

        if (spec.Pool.Generation < 0)
        {
            errors.Invalid(Pool.Child("generation"), spec.Pool.Generation, "must be greater than or equal to zero");
        }
    }

    private static void CheckContent(ResourceSliceSpec spec, FieldFaults errors)
    {
        CheckNodeSelection(spec, errors);
        FieldPath field = Spec.Child("devices");
        DeviceRules.CheckList(spec.Devices, DevicesMax, field, errors, (device, path) =>
            CheckDevice(device, path, errors));
        DeviceRules.CheckUnique(spec.Devices?.Select(static device => device.Name), "name", field, errors);
    }

    /// <summary>The nodes from which the devices are accessible.</summary>
    private static void CheckNodeSelection(ResourceSliceSpec spec, FieldFaults errors)
    {
        List<string> setFields = [];
        if (spec.NodeName?.Length == 0)
        {
            errors.Invalid(NodeName, "", "must be either unset or set to a non-empty string");
        }
        else if (spec.NodeName is { } name)
        {
            setFields.Add("`nodeName`");
            errors.InvalidIf(NodeName, name, Names.FaultsOfSubdomain(name));
        }

        if (spec.NodeSelector is { } selector)
        {
            setFields.Add("`nodeSelector`");
            FieldPath field = Spec.Child("nodeSelector");
            NodeSelectorRules.Check(selector, field, errors);
            if (selector.NodeSelectorTerms?.Count != 1)
            {
                errors.Invalid(
                    field.Child("nodeSelectorTerms"), FieldValue.Path, "must have exactly one node selector term");
            }
        }

        if (spec.AllNodes == true)
        {
            setFields.Add("`allNodes`");
        }
        else if (spec.AllNodes == false)
        {
            errors.Invalid(Spec.Child("allNodes"), false, "must be either unset or set to true");
        }

        if (setFields.Count == 0)
        {
            errors.Required(Spec, OneNodeSelection);
        }
        else if (setFields.Count > 1)
        {
            errors.Invalid(
                Spec, $"{{{string.Join(", ", setFields)}}}", $"{OneNodeSelection}, but multiple fields are set");
        }
    }

    private static void CheckDevice(Device device, FieldPath field, FieldFaults errors)
    {
        errors.InvalidIf(field.Child("name"), device.Name, Names.FaultsOfDnsLabel(device.Name));
        foreach ((string name, DeviceAttribute attribute) in device.Attributes ?? [])
        {
            FieldPath path = field.Child("attributes").Key(name);
            DeviceRules.CheckQualifiedName(name, path, errors);
            CheckAttribute(attribute, path, errors);
        }

        foreach (string name in device.Capacity?.Keys.ToArray() ?? [])
        {
            DeviceRules.CheckQualifiedName(name, field.Child("capacity").Key(name), errors);
        }

        int count = (device.Attributes?.Count ?? 0) + (device.Capacity?.Count ?? 0);
        if (count > PropertiesMax)
        {
            errors.Invalid(
                field, count, $"the total number of attributes and capacities must not exceed {PropertiesMax}");
        }
    }

    private static void CheckAttribute(DeviceAttribute attribute, FieldPath field, FieldFaults errors)
    {
        if (attribute.String?.Length > TextLengthMax)
        {
            errors.TooLong(field.Child("string"), TextLengthMax);
        }

        if (attribute.Version is { } version)
        {
            if (!SemanticVersion().IsMatch(version))
            {
                errors.Invalid(
                    field.Child("version"), version, "must be a string compatible with semver.org spec 2.0.0");
            }

            if (version.Length > TextLengthMax)
            {
                errors.TooLong(field.Child("version"), TextLengthMax);
            }
        }

        object?[] values = [attribute.Bool, attribute.Int, attribute.String, attribute.Version];
        int count = values.Count(static value => value is not null);
        if (count == 0)
        {
            errors.Required(field, "exactly one value must be specified");
        }
        else if (count > 1)
        {
            errors.Invalid(
                field,
                FieldValue.Of(attribute, DeviceAttribute.WriteJson),
                "exactly one value must be specified");
        }
    }

    [GeneratedRegex(
        @"^(0|[1-9][0-9]*)(\.(0|[1-9][0-9]*)){2}"
            + @"(-(0|[1-9][0-9]*|[0-9]*[a-zA-Z-][0-9a-zA-Z-]*)(\.(0|[1-9][0-9]*|[0-9]*[a-zA-Z-][0-9a-zA-Z-]*))*)?"
            + @"(\+[0-9a-zA-Z-]+(\.[0-9a-zA-Z-]+)*)?\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex SemanticVersion();
}
