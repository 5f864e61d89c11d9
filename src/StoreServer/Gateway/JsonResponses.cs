using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.Etcd.Json;
using Keelson.Rpc;
using Microsoft.AspNetCore.Http;

namespace Keelson.StoreServer.Gateway;

/// <summary>Sends the messages of a stream as lines <c>{"result":…}</c>.</summary>
internal sealed class JsonResponses(HttpContext context, MessageSchema schema) : IMessageWriter
{
    private readonly ProtoBuffer _message = new();

    public IBufferWriter<byte> Begin()
    {
        if (!context.Response.HasStarted)
        {
            context.Response.ContentType = GatewayErrors.ContentType;
        }

        _message.Clear();
        return _message;
    }

    public ValueTask<bool> SendAsync() =>
        WriteLineAsync("result", json => MessageToJson.Write(_message.Written, schema, json));

    /// <summary>Writes the last line of a stream that failed.</summary>
    public ValueTask<bool> EndAsync(RpcStatus status)
    {
        if (!context.Response.HasStarted)
        {
            context.Response.ContentType = GatewayErrors.ContentType;
            context.Response.StatusCode = GatewayErrors.HttpStatusOf(status.Code);
        }

        return WriteLineAsync("error", json => GatewayErrors.WriteOfStream(status, json));
    }

    /// <summary>
    /// In one write, which HTTP sends as one chunk: some clients take each chunk for a message. False when the client
    /// has left.
    /// </summary>
    private async ValueTask<bool> WriteLineAsync(string name, Action<Utf8JsonWriter> writeValue)
    {
        var line = new PooledBuffer();
        await using (var json = new Utf8JsonWriter(line, GatewayErrors.Json))
        {
            json.WriteStartObject();
            json.WritePropertyName(name);
            writeValue(json);
            json.WriteEndObject();
        }

        line.Write("\n"u8);
        try
        {
            await context.Response.BodyWriter.WriteAsync(line.WrittenMemory, context.RequestAborted);
            return true;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            return false;
        }
        finally
        {
            line.Release();
        }
    }
}
