using Microsoft.AspNetCore.SignalR;

namespace Keelson.SignalR;

/// <summary>A message for clients of this instance, which share its bytes.</summary>
internal sealed class ClientMessage(IReadOnlyList<SerializedMessage> payloads)
{
    /// <summary>About what a place in a client's queue takes, so that tiny messages are bounded too.</summary>
    private const int OverheadBytes = 256;

    public SerializedHubMessage Serialized { get; } = new(payloads);

    public long Bytes { get; } = OverheadBytes + payloads.Sum(static payload => (long)payload.Serialized.Length);
}
