using Keelson.Client;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.ResourceV1;

namespace Keelson.Hosting.ControlPlane;

/// <summary>Stands in for a driver of dynamic resource allocation on simulated nodes.</summary>
internal static class SimulatedDevices
{
    /// <summary>Also the name of their DeviceClass.</summary>
    public const string Driver = "gpu.simulated.keelson";

    /// <summary>As many as one ResourceSlice holds.</summary>
    public const int CountMax = 128;

    /// <summary>Installs the class, or removes what an earlier start has left.</summary>
    public static async Task PrepareAsync(ApiClient admin, int count)
    {
        if (count > 0)
        {
            DeviceSelector own = new() { Cel = new() { Expression = $"device.driver == '{Driver}'" } };
            await admin.ApplyAsync(
                new DeviceClass { Metadata = { Name = Driver }, Spec = { Selectors = [own] } }, Driver, true);
        }
        else if (await admin.FindAsync<DeviceClass>("", Driver) is { } left)
        {
            await admin.DeleteCollectionAsync(
                ResourceSlice.Definition, "", new ListOptions { FieldSelector = $"spec.driver={Driver}" });
            await admin.DeleteAsync(left);
        }
    }

    public static async Task OfferAsync(ApiClient admin, string node, int count)
    {
        if (count == 0)
        {
            return;
        }

        string uid = (await admin.GetAsync<Node>("", node)).Metadata.Uid;
        var slice = new ResourceSlice
        {
            Metadata =
            {
                Name = $"{node}-{Driver}",
                OwnerReferences =
                    [new() { ApiVersion = "v1", Kind = "Node", Name = node, Uid = uid, Controller = true }],
            },
            Spec =
            {
                Driver = Driver,
                NodeName = node,
                Pool = { Name = node, ResourceSliceCount = 1 },
                Devices = [.. Enumerable.Range(0, count).Select(index => Describe(index, count))],
            },
        };
        await admin.ApplyAsync(slice, Driver, true);
    }

    private static Device Describe(int index, int count) => new()
    {
        Name = $"gpu-{index}",
        Attributes = new() { ["index"] = new() { Int = index }, ["numa"] = new() { Int = 2 * index / count } },
        Capacity = new() { ["memory"] = new() { Value = Objects.Quantity.Parse("80Gi") } },
    };
}
