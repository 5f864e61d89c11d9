using Keelson.NodeAgent.Devices.PluginMessages;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Devices;

/// <summary>What one container has of its pod's devices.</summary>
internal sealed class ContainerDevices(Pod pod, Container container, DeviceRecord record)
{
    public IEnumerable<DeviceRecord.PluginDevices> Assignments =>
        record.Assignments.Where(each => each.Container == container.Name);

    /// <summary>The claims that the container names, each with the devices of the requests that it names.</summary>
    public IEnumerable<DeviceRecord.Claim> Claims =>
        from use in Uses.GroupBy(static use => use.Claim, static use => use.Request)
        join claim in record.Claims on use.Key equals claim.Name
        select claim with
        {
            Devices = [.. claim.Devices.Where(device => use.Any(request => IsFor(device, request)))],
        };

    /// <summary>The devices for each entry of its claims, under the name that its status has for them.</summary>
    public IEnumerable<(string Name, IEnumerable<DeviceRecord.Device> Devices)> ByUse =>
        from use in container.Resources.Claims ?? []
        join entry in pod.Spec.ResourceClaims ?? [] on use.Name equals entry.Name
        join claim in record.Claims on DeviceClaims.FindName(pod, entry) equals claim.Name
        select ($"claim:{use.Name}/{use.Request}".TrimEnd('/'), claim.Devices.Where(
            device => IsFor(device, use.Request)));

    /// <summary>The container's own variables come later, and so replace these.</summary>
    public IEnumerable<KeyValuePair<string, string>> Environment => Edits.SelectMany(static edits => edits.Envs);

    private IEnumerable<ContainerEdits> Edits =>
        Assignments.Select(static each => ContainerEdits.Parser.ParseFrom(each.Edits));

    private IEnumerable<(string? Claim, string Request)> Uses => (
        from use in container.Resources.Claims ?? []
        join entry in pod.Spec.ResourceClaims ?? [] on use.Name equals entry.Name
        select (DeviceClaims.FindName(pod, entry), use.Request)).Concat(
        from mapping in pod.Status.ExtendedResourceClaimStatus?.RequestMappings ?? []
        where mapping.ContainerName == container.Name
        select ((string?)pod.Status.ExtendedResourceClaimStatus!.ResourceClaimName, mapping.RequestName));

    /// <param name="paths">Plugins in pods see the node's folder where the kubelet's is.</param>
    public ContainerConfig AddTo(ContainerConfig config, KubeletPaths paths)
    {
        ContainerEdits[] all = [.. Edits];
        return config with
        {
            Mounts =
            [
                .. config.Mounts.Concat(all.SelectMany(static edits => edits.Mounts).Select(mount =>
                    new ContainerMount(paths.ToMachine(mount.HostPath), mount.ContainerPath)
                    {
                        IsReadOnly = mount.ReadOnly,
                    }))
                    .DistinctBy(static mount => mount.ContainerPath),
            ],
            Devices =
            [
                .. config.Devices.Concat(all.SelectMany(static edits => edits.Devices).Select(static device =>
                    new ContainerDevice(device.HostPath, device.ContainerPath, IsReadOnly: false)
                    {
                        Permissions = device.Permissions,
                    }))
                    .DistinctBy(static device => device.ContainerPath),
            ],
            Annotations = config.Annotations.Concat(all.SelectMany(static edits => edits.Annotations))
                .DistinctBy(static pair => pair.Key).ToDictionary(StringComparer.Ordinal),
            CdiDevices =
            [
                .. all.SelectMany(static edits => edits.CdiDevices).Select(static device => device.Name)
                    .Union(Claims.SelectMany(static claim => claim.Devices).SelectMany(static device => device.Cdi)),
            ],
        };
    }

    /// <param name="request">Empty for all.</param>
    private static bool IsFor(DeviceRecord.Device device, string request) =>
        device.Requests.Count == 0 || request.Length == 0
        || device.Requests.Select(DeviceClaims.BaseRequestOf).Contains(request);
}
