using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Bench.ScaleOut;

/// <summary>A client without a socket, whose cost would be the same for all backplanes.</summary>
internal sealed class CountingConnection(string id)
    : HubConnectionContext(new DefaultConnectionContext(id), new(), NullLoggerFactory.Instance)
{
    private long _messages;

    public long Messages => Volatile.Read(ref _messages);

    public override IHubProtocol Protocol { get; set; } = new JsonHubProtocol();

    public override ValueTask WriteAsync(SerializedHubMessage message, CancellationToken cancellationToken = default)
    {
        if (!message.GetSerializedMessage(Protocol).IsEmpty)
        {
            Interlocked.Increment(ref _messages);
        }

        return default;
    }
}
