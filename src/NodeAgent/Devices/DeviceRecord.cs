using System.Text.Json.Serialization;

namespace Keelson.NodeAgent.Devices;

/// <summary>The devices that a pod holds on its node (docs/formats/machine.md).</summary>
internal sealed record DeviceRecord(
    IReadOnlyList<DeviceRecord.PluginDevices> Assignments, IReadOnlyList<DeviceRecord.Claim> Claims)
{
    public static DeviceRecord Empty { get; } = new([], []);

    /// <summary>What one container has of a device plugin.</summary>
    /// <param name="Edits">The plugin's response for it, as it was received.</param>
    internal sealed record PluginDevices(string Container, string Resource, IReadOnlyList<string> Ids, byte[] Edits);

    /// <summary>A ResourceClaim that its drivers may have prepared.</summary>
    /// <param name="Drivers">Each has to release it.</param>
    /// <param name="Exclusive">The devices that no other claim may have at the same time: driver/pool/device.</param>
    /// <param name="Devices">What the drivers have reported; empty until all have responded.</param>
    internal sealed record Claim(
        string Namespace,
        string Name,
        string Uid,
        IReadOnlyList<string> Drivers,
        IReadOnlyList<string> Exclusive,
        IReadOnlyList<Device> Devices);

    /// <param name="Requests">The requests that the device is for; empty for all.</param>
    internal sealed record Device(
        string Driver,
        string Pool,
        string Name,
        string? Share,
        IReadOnlyList<string> Requests,
        IReadOnlyList<string> Cdi);
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(DeviceRecord))]
internal sealed partial class DeviceJson : JsonSerializerContext;
