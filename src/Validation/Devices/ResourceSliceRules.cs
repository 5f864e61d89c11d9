using System.Text.RegularExpressions;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>kubernetes, pkg/apis/resource/validation: ValidateResourceSlice, ValidateResourceSliceUpdate.</summary>
internal sealed partial class ResourceSliceRules : RulesOf<ResourceSlice>
{
    private const int DevicesMax = 128;

    /// <summary>In a slice in which some have taints or counters.</summary>
    private const int LargeDevicesMax = 64;

    private const int PropertiesMax = 32;
    private const int TextLengthMax = 64;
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
        List<string> chosen = CheckNodes(spec.NodeName, spec.NodeSelector, spec.AllNodes, Spec, errors);
        chosen.AddRange(CheckSwitch(spec.PerDeviceNodeSelection, "perDeviceNodeSelection", Spec, errors));
        CheckOne(chosen, "`nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required", Spec, errors);
        if (spec is { Devices.Count: > 0, SharedCounters.Count: > 0 })
        {
            errors.Invalid(Spec, "", "only one of `sharedCounters` or `devices` is allowed");
        }

        DeviceSharingRules.CheckSets(spec.SharedCounters, Spec.Child("sharedCounters"), errors);
        bool areLarge = spec.Devices?.Exists(
            static each => each is { Taints.Count: > 0 } or { ConsumesCounters.Count: > 0 })
            == true;
        var shape = new KeyedListLimits<Device>(areLarge ? LargeDevicesMax : DevicesMax, device => device.Name, "name");
        DeviceRules.CheckSet(spec.Devices, shape, Spec.Child("devices"), errors, (device, path) =>
        {
            CheckDevice(device, path, errors);
            CheckNodes(device, spec.PerDeviceNodeSelection == true, path, errors);
            DeviceSharingRules.Check(device, path, errors);
            DeviceTaintRules.Check(device.Taints, path.Child("taints"), errors);
            DeviceRules.CheckBinding(device.BindingConditions, device.BindingFailureConditions, path, errors);
        });
    }

    private static void CheckNodes(Device device, bool isAllowed, FieldPath field, FieldFaults errors)
    {
        if (isAllowed)
        {
            List<string> chosen = CheckNodes(device.NodeName, device.NodeSelector, device.AllNodes, field, errors);
            const string Rule = "`nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` "
                + "is set to true in the ResourceSlice spec";
            CheckOne(chosen, Rule, field, errors);
        }
        else if (device is not { NodeName: null, NodeSelector: null, AllNodes: null })
        {
            errors.Invalid(field, FieldValue.Null, "`nodeName`, `nodeSelector` and `allNodes` can only be set if "
                + "`perDeviceNodeSelection` is set to true in the ResourceSlice spec");
        }
    }

    /// <summary>The nodes from which devices are accessible.</summary>
    /// <returns>The fields that are set.</returns>
    private static List<string> CheckNodes(
        string? name, NodeSelector? selector, bool? isForAll, FieldPath field, FieldFaults errors)
    {
        List<string> chosen = [];
        if (name?.Length == 0)
        {
            string rule = field == Spec ? "must be either unset or set to a non-empty string" : "must not be empty";
            errors.Invalid(field.Child("nodeName"), "", rule);
        }
        else if (name is not null)
        {
            chosen.Add("`nodeName`");
            errors.InvalidIf(field.Child("nodeName"), name, Names.FaultsOfSubdomain(name));
        }

        if (selector is not null)
        {
            chosen.Add("`nodeSelector`");
            FieldPath path = field.Child("nodeSelector");
            NodeSelectorRules.Check(selector, path, errors);
            if (selector.NodeSelectorTerms?.Count != 1)
            {
                errors.Invalid(
                    path.Child("nodeSelectorTerms"), FieldValue.Path, "must have exactly one node selector term");
            }
        }

        return [.. chosen, .. CheckSwitch(isForAll, "allNodes", field, errors)];
    }

    private static string[] CheckSwitch(bool? value, string name, FieldPath field, FieldFaults errors)
    {
        if (value == false)
        {
            errors.Invalid(field.Child(name), false, "must be either unset or set to true");
        }

        return value == true ? [$"`{name}`"] : [];
    }

    private static void CheckOne(List<string> chosen, string rule, FieldPath field, FieldFaults errors)
    {
        string detail = $"exactly one of {rule}";
        if (chosen.Count == 0)
        {
            errors.Required(field, detail);
        }
        else if (chosen.Count > 1)
        {
            string ending = field == Spec ? ", but multiple fields are set" : "";
            errors.Invalid(field, $"{{{string.Join(", ", chosen)}}}", detail + ending);
        }
    }

    private static void CheckDevice(Device device, FieldPath field, FieldFaults errors)
    {
        errors.InvalidIf(field.Child("name"), device.Name, Names.FaultsOfDnsLabel(device.Name));
        foreach ((string name, DeviceAttribute attribute) in device.Attributes ?? [])
        {
            CheckKey(name, field.Child("attributes"), errors);
            CheckAttribute(attribute, field.Child("attributes").Key(Shorten(name)), errors);
        }

        foreach (string name in device.Capacity?.Keys.ToArray() ?? [])
        {
            CheckKey(name, field.Child("capacity"), errors);
        }

        int count = (device.Attributes?.Count ?? 0) + (device.Capacity?.Count ?? 0);
        if (count > PropertiesMax)
        {
            errors.Invalid(
                field, count, $"the total number of attributes and capacities must not exceed {PropertiesMax}");
        }
    }

    private static void CheckKey(string name, FieldPath map, FieldFaults errors) =>
        DeviceRules.CheckQualifiedName(name, DeviceRules.IsDeclarative(errors) ? map : map.Key(Shorten(name)), errors);

    private static void CheckAttribute(DeviceAttribute attribute, FieldPath field, FieldFaults errors)
    {
        errors.LimitLength(field.Child("string"), attribute.String ?? "", TextLengthMax);
        if (attribute.Version is { } version)
        {
            if (!SemanticVersion().IsMatch(version))
            {
                errors.Invalid(
                    field.Child("version"), version, "must be a string compatible with semver.org spec 2.0.0");
            }

            errors.LimitLength(field.Child("version"), version, TextLengthMax);
        }

        object?[] values = [attribute.Bool, attribute.Int, attribute.String, attribute.Version];
        int count = values.Count(static value => value is not null);
        if (count == 0)
        {
            DeviceRules.RefuseEmpty(field, "exactly one value must be specified", errors);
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

    /// <summary>In a path, upstream leaves out the middle of a name that is far too long.</summary>
    private static string Shorten(string name) => name.Length > 96 ? $"{name[..47]}...{name[^46..]}" : name;
}
