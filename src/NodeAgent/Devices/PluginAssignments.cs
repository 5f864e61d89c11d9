using Google.Protobuf;
using Keelson.Client;
using Keelson.NodeAgent.Devices.PluginMessages;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Devices;

/// <summary>Gives containers the devices of plugins. A device is free again when its pod has stopped.</summary>
internal sealed class PluginAssignments(DevicePlugins plugins, DeviceRecords records)
{
    private readonly KeyedLock _resources = new();

    /// <summary>
    /// For each new sandbox: after a restart of the machine, the plugin may have other paths for the same devices.
    /// </summary>
    /// <exception cref="IOException">The pod has to wait.</exception>
    public async Task AssignAsync(Pod pod, CancellationToken cancellation)
    {
        IEnumerable<string> ofClaim =
            (pod.Status.ExtendedResourceClaimStatus?.RequestMappings ?? []).Select(static entry => entry.ResourceName);
        foreach (string resource in ContainerRules.AllOf(pod.Spec)
            .SelectMany(static container => container.Resources.Limits ?? [])
            .Where(limit => !limit.Value.IsZero && plugins.Offers(limit.Key))
            .Select(static limit => limit.Key).Except(ofClaim))
        {
            await _resources.RunAsync(resource, () => AssignAsync(pod, resource, cancellation), cancellation);
        }
    }

    public void Release(string uid) => records.Put(uid, records[uid] with { Assignments = [] });

    private static async Task<string[]> ChooseAsync(
        ConnectedPlugin plugin, int count, string[] kept, string[] free, CancellationToken cancellation)
    {
        var choice = new ContainerPreference { Available = { kept.Union(free) }, MustInclude = { kept }, Size = count };
        IEnumerable<string> preferred = kept.Length >= count ? [] : await plugin.PreferAsync(choice, cancellation);
        return [.. kept.Union(preferred.Intersect(free)).Union(free).Take(count)];
    }

    /// <summary>The devices of an init container that ends are used again by the containers after it.</summary>
    private async Task AssignAsync(Pod pod, string resource, CancellationToken cancellation)
    {
        ConnectedPlugin plugin = plugins.Get(resource);
        string uid = pod.Metadata.Uid;
        ILookup<bool, DeviceRecord.PluginDevices> before = records[uid].Assignments.ToLookup(
            each => each.Resource == resource);
        string[] free =
        [
            .. plugin.Healthy.Except(records.OthersThan(uid).SelectMany(static other => other.Assignments)
                .Where(each => each.Resource == resource).SelectMany(static each => each.Ids)),
        ];
        List<DeviceRecord.PluginDevices> assigned = [.. before[false]];
        string[] reusable = [];
        foreach (Container container in ContainerRules.AllOf(pod.Spec))
        {
            long count = container.Resources.Limits?.GetValueOrDefault(resource).Value ?? 0;
            if (count > free.Length)
            {
                throw new IOException($"requested number of devices unavailable for {resource}. Requested: {count}, "
                    + $"Available: {free.Length}");
            }

            if (count > 0)
            {
                IEnumerable<string> own = before[true].Where(each => each.Container == container.Name).SelectMany(
                    static each => each.Ids);
                string[] ids = await ChooseAsync(
                    plugin, (int)count, [.. own.Union(reusable).Intersect(free)], free, cancellation);
                ContainerEdits edits = await plugin.AllocateAsync(ids, cancellation);
                assigned.Add(new(container.Name, resource, ids, edits.ToByteArray()));
                bool ends = pod.Spec.InitContainers?.Contains(container) == true && !ContainerRules.IsSidecar(
                    container);
                if (ends)
                {
                    reusable = [.. reusable.Union(ids)];
                }
                else
                {
                    free = [.. free.Except(ids)];
                }
            }
        }

        records.Put(uid, records[uid] with { Assignments = assigned });
    }
}
