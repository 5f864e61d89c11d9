using Keelson.Rpc.Server.Connections;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.Rpc.Server;

/// <summary>
/// A connection without TLS. It is HTTP/2 if it begins with the preface (RFC 9113, section 3.4); everything else is
/// left to Kestrel's HTTP/1.1.
/// </summary>
internal static class PlainConnection
{
    private static ReadOnlySpan<byte> PrefaceStart => "PRI "u8;

    public static async Task RunAsync(ConnectionContext connection, ServedProtocols protocols)
    {
        var own = (SocketConnection)connection.Features.GetRequiredFeature<IConnectionSocketFeature>();
        await using PolledStream stream = own.OpenStream();
        ReadOnlyMemory<byte> first = await ReadFirstAsync(connection, stream, protocols.Options);
        if (first.IsEmpty)
        {
            return;
        }

        stream.ContinuesAtOnce = first.Span.SequenceEqual(PrefaceStart);
        await (stream.ContinuesAtOnce
            ? protocols.Http2(connection, stream, first)
            : Http1Connection.RunAsync(connection, stream, first, protocols));
    }

    /// <summary>
    /// Reads enough bytes to tell the protocol; none if the client has left or sends too little in time.
    /// </summary>
    private static async ValueTask<ReadOnlyMemory<byte>> ReadFirstAsync(
        ConnectionContext connection, PolledStream stream, HttpServerOptions options)
    {
        CancellationToken closing =
            connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(closing);
        timeout.CancelAfter(options.HeadersTimeout);
        var first = new byte[PrefaceStart.Length];
        int length = 0;
        try
        {
            int count;
            do
            {
                count = await stream.ReadAsync(first.AsMemory(length), timeout.Token);
                length += count;
            }
            while (count > 0 && length < first.Length && PrefaceStart.StartsWith(first.AsSpan(0, length)));
        }
        catch (Exception exception) when (exception is OperationCanceledException or IOException)
        {
            return default;
        }

        return first.AsMemory(0, length);
    }
}
