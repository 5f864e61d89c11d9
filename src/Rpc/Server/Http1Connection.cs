using System.IO.Pipelines;
using Keelson.Rpc.Reservations;
using Keelson.Rpc.Server.Connections;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Keelson.Rpc.Server;

/// <summary>An HTTP/1.1 connection, which Kestrel serves.</summary>
internal static class Http1Connection
{
    /// <param name="stream">Reads and writes what the client sees, decrypted.</param>
    /// <param name="first">What was read of it already.</param>
    public static async Task RunAsync(
        ConnectionContext connection, Stream stream, ReadOnlyMemory<byte> first, ServedProtocols protocols)
    {
        // Only a request whose headers have not arrived is told of its eviction in this way.
        var share = new RequestShare(protocols.Options.Requests, connection.Abort);
        connection.Features.Set(share);
        try
        {
            await ServeAsync(connection, stream, new ReadAhead(stream, first, share), protocols.Http1);
        }
        finally
        {
            share.TryBuffer(0);
            share.End();
        }
    }

    private static async Task ServeAsync(
        ConnectionContext connection, Stream stream, ReadAhead input, ConnectionDelegate next)
    {
        await using ReadAhead ahead = input;
        connection.ConnectionClosed = ahead.Disconnected;
        var output = new GatheringWriter(
            stream, connection.Features.Get<IMemoryPoolFeature>() as ConnectionMemory);
        connection.Transport = new DuplexPipe(ahead.Input, output);
        try
        {
            await next(connection);
        }
        finally
        {
            await ahead.Input.CompleteAsync();
            await output.CompleteAsync();
        }
    }

    private sealed record DuplexPipe(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}
