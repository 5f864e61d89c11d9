using Keelson.Objects.ResourceV1;

namespace Keelson.Scheduler.Devices;

/// <summary>Names a device in the cluster.</summary>
internal readonly record struct DeviceId(string Driver, string Pool, string Name)
{
    public static DeviceId Of(DeviceRequestAllocationResult result) => new(result.Driver, result.Pool, result.Device);

    public override string ToString() => DeviceClaims.IdOf(Driver, Pool, Name);
}
