using Google.Protobuf;
using Grpc.Core;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Devices.DriverMessages;

namespace Keelson.NodeAgent.Devices;

/// <summary>The node plugin of a driver for dynamic resource allocation.</summary>
/// <param name="service">One of <see cref="Services"/>.</param>
internal sealed class ResourceDriver(string name, string service, PluginSocket socket)
{
    /// <summary>The newest first.</summary>
    public static IReadOnlyList<string> Services { get; } = ["v1.DRAPlugin", "v1beta1.DRAPlugin"];

    public string Name => name;

    public required DriverHealth Health { get; init; }

    /// <exception cref="IOException">The driver has failed.</exception>
    public async Task<IEnumerable<DeviceRecord.Device>> PrepareAsync(
        DeviceRecord.Claim claim, CancellationToken cancellation)
    {
        PrepareResponse response = await CallAsync("NodePrepareResources", claim, PrepareResponse.Parser, cancellation);
        PrepareResult? result = response.Claims.GetValueOrDefault(claim.Uid);
        Require("NodePrepareResources", claim, result?.Error);
        return result!.Devices.Select(device => new DeviceRecord.Device(
            name, device.PoolName, device.DeviceName, device.HasShareId
                ? device.ShareId
                : null, device.RequestNames, device.CdiDeviceIds));
    }

    /// <exception cref="IOException">The driver has failed.</exception>
    public async Task UnprepareAsync(DeviceRecord.Claim claim, CancellationToken cancellation)
    {
        UnprepareResponse response = await CallAsync(
            "NodeUnprepareResources", claim, UnprepareResponse.Parser, cancellation);
        Require("NodeUnprepareResources", claim, response.Claims.GetValueOrDefault(claim.Uid)?.Error);
    }

    private static void Require(string method, DeviceRecord.Claim claim, string? error)
    {
        if (error is not "")
        {
            throw new IOException(
                $"{method} failed for ResourceClaim {claim.Name}: {error ?? "the driver has left it out"}");
        }
    }

    private static Marshaller<T> MarshallerOf<T>(MessageParser<T> parser)
        where T : IMessage<T> => Marshallers.Create(static message => message.ToByteArray(), parser.ParseFrom);

    private Task<T> CallAsync<T>(
        string method, DeviceRecord.Claim claim, MessageParser<T> parser, CancellationToken cancellation)
        where T : class, IMessage<T>
    {
        var call = new Method<ClaimsRequest, T>(
            MethodType.Unary, $"k8s.io.kubelet.pkg.apis.dra.{service}", method, MarshallerOf(
                ClaimsRequest.Parser), MarshallerOf(parser));
        var request = new ClaimsRequest
        {
            Claims = { new ClaimName { Namespace = claim.Namespace, Name = claim.Name, Uid = claim.Uid } },
        };
        return socket.CallAsync(
            (channel, options) => channel.CreateCallInvoker().AsyncUnaryCall(call, null, options, request),
            cancellation);
    }
}
