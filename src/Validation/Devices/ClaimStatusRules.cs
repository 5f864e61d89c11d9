using Keelson.Objects.ResourceV1;

namespace Keelson.Validation.Devices;

/// <summary>kubernetes, pkg/apis/resource/validation: validateResourceClaimStatusUpdate.</summary>
internal static class ClaimStatusRules
{
    private const int ConsumersMax = 256;
    private const int ConfigsMax = 64;
    private const int ConditionsMax = 8;
    private const int AddressesMax = 16;
    private const int InterfaceLengthMax = 256;
    private const int HardwareLengthMax = 128;

    private static readonly FieldPath Status = FieldPath.Of("status");

    public static void Check(ResourceClaim value, ResourceClaim before, FieldFaults errors)
    {
        CheckConsumers(value, before, errors);
        CheckDevices(value.Status, errors.Strict);
        if (value.Status.Allocation is not { } given)
        {
            return;
        }

        if (before.Status.Allocation is null)
        {
            CheckAllocation(
                given, DeviceClaimRules.NamesOf(value.Spec.Devices), Status.Child("allocation"), errors.Strict);
        }
        else if (!given.DeepEquals(before.Status.Allocation))
        {
            errors.Immutable(Status.Child("allocation"), FieldValue.Of(given, AllocationResult.WriteJson));
        }
    }

    private static void CheckConsumers(ResourceClaim value, ResourceClaim before, FieldFaults errors)
    {
        FieldPath field = Status.Child("reservedFor");
        List<ResourceClaimConsumerReference> consumers = value.Status.ReservedFor ?? [];
        FieldFaults strict = errors.Strict;
        DeviceRules.CheckSet(consumers, new(ConsumersMax, each => each.Uid, "uid"), field, strict, (consumer, path) =>
        {
            strict.Require(path.Child("resource"), consumer.Resource);
            strict.Require(path.Child("name"), consumer.Name);
            strict.Require(path.Child("uid"), consumer.Uid);
        });
        if (consumers.Count > 0 && value.Status.Allocation is null)
        {
            errors.Forbidden(field, "may not be specified when `allocated` is not set");
        }
        else if (value.Metadata.DeletionTimestamp is not null
            && consumers.Select(IdOf).Except((before.Status.ReservedFor ?? []).Select(IdOf)).Any())
        {
            strict.Forbidden(
                field, "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set");
        }
    }

    private static (string, string, string, string) IdOf(ResourceClaimConsumerReference consumer) =>
        (consumer.ApiGroup, consumer.Resource, consumer.Name, consumer.Uid);

    private static void CheckDevices(ResourceClaimStatus status, FieldFaults errors)
    {
        HashSet<(string, string, string, string?)> seen = [], allocated =
            [.. (status.Allocation?.Devices.Results ?? [])
                .Select(static each => (each.Driver, each.Pool, each.Device, each.ShareID))];
        DeviceRules.CheckList(status.Devices, int.MaxValue, Status.Child("devices"), errors, (device, path) =>
        {
            (string, string, string, string?) id = (device.Driver, device.Pool, device.Device, device.ShareID);
            var shown = FieldValue.Of(device, AllocatedDeviceStatus.WriteJson);
            CheckId(id, path, errors);
            if (!allocated.Contains(id))
            {
                errors.Invalid(path, shown, "must be an allocated device in the claim");
            }

            if (device.Conditions?.Count > ConditionsMax)
            {
                errors.TooMany(path.Child("conditions"), device.Conditions.Count, ConditionsMax);
            }

            ConditionRules.Check(device.Conditions ?? [], path.Child("conditions"), errors);
            if (device.Data is not null)
            {
                DeviceRules.CheckJson(device.Data, path.Child("data"), errors);
            }

            CheckNetwork(device.NetworkData ?? new(), path.Child("networkData"), errors);
            if (!seen.Add(id))
            {
                errors.Duplicate(DeviceRules.IsDeclarative(errors) ? path : path.Child("deviceID"), shown);
            }
        });
    }

    private static void CheckNetwork(NetworkDeviceData network, FieldPath field, FieldFaults errors)
    {
        errors.LimitLength(field.Child("interfaceName"), network.InterfaceName, InterfaceLengthMax);
        errors.LimitLength(field.Child("hardwareAddress"), network.HardwareAddress, HardwareLengthMax);
        DeviceRules.CheckSet(network.Ips, new(AddressesMax, ip => ip), field.Child("ips"), errors, (address, path) =>
            errors.InvalidIf(path, address, NetworkRules.ValidateInterfaceAddress(address)));
    }

    private static void CheckAllocation(
        AllocationResult allocation, HashSet<string> requests, FieldPath field, FieldFaults errors)
    {
        FieldPath devices = field.Child("devices");
        DeviceRules.CheckList(
            allocation.Devices.Results, DeviceRules.ItemsMax, devices.Child("results"), errors, (result, path) =>
            {
                DeviceClaimRules.CheckReference(result.Request, requests, path.Child("request"), errors);
                CheckId((result.Driver, result.Pool, result.Device, result.ShareID), path, errors);
                DeviceRules.CheckBinding(result.BindingConditions, result.BindingFailureConditions, path, errors);
            });
        DeviceRules.CheckList(allocation.Devices.Config, ConfigsMax, devices.Child("config"), errors, (config, path) =>
        {
            errors.RequireOneOf(path.Child("source"), config.Source, "FromClaim", "FromClass");
            DeviceClaimRules.CheckReferences(config.Requests, requests, path.Child("requests"), errors);
            DeviceRules.CheckSettings(config.Opaque, path.Child("opaque"), errors);
        });
        if (allocation.NodeSelector is { } selector)
        {
            NodeSelectorRules.Check(selector, field.Child("nodeSelector"), errors);
        }
    }

    private static void CheckId(
        (string Driver, string Pool, string Name, string? Share) id, FieldPath field, FieldFaults errors)
    {
        VolumeSourceRules.CheckDriver(id.Driver, field.Child("driver"), errors);
        DeviceRules.CheckPool(id.Pool, field.Child("pool"), errors);
        errors.InvalidIf(field.Child("device"), id.Name, Names.FaultsOfDnsLabel(id.Name));
        if (id.Share is { } share)
        {
            errors.InvalidIf(field.Child("shareID"), share, ValidateUuid(share));
        }
    }

    private static string? ValidateUuid(string text) =>
        !Guid.TryParse(text, out Guid parsed)
            ? $"error validating uid: invalid UUID {(text.Length is 32 or 36 ? "format" : $"length: {text.Length}")}"
        : parsed.ToString() == text ? null
        : "uid must be in RFC 4122 normalized form, `xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx` with lowercase hexadecimal "
            + "characters";
}
