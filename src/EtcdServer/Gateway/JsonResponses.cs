using System.IO.Pipelines;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.EtcdServer.Json;
using Keelson.Rpc;
using Microsoft.AspNetCore.Http;

namespace Keelson.EtcdServer.Gateway;

/// <summary>Sends the messages of a stream as lines <c>{"result":…}</c>.</summary>
internal sealed class JsonResponses(HttpContext context, MessageSchema schema) : IMessageWriter
{
    /// <summary>The line of a larger message, which has several times its size, is never whole in memory.</summary>
    private static readonly long WholeBytesMax =
        Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16, 256 << 20);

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

    public async ValueTask<bool> SendAsync()
    {
        bool isSent = _message.Length > WholeBytesMax
            ? await WriteInPartsAsync()
            : await WriteLineAsync("result", json => MessageToJson.Write(_message.Written, schema, json));
        _message.Release();
        return isSent;
    }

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

    private async ValueTask<bool> WriteInPartsAsync()
    {
        PipeWriter body = context.Response.BodyWriter;
        await using var json = new Utf8JsonWriter(body, GatewayErrors.Json);
        var socket = context.Response.Body as WebSocketBody;
        try
        {
            socket?.IsWithinMessage = true;
            json.WriteStartObject();
            json.WritePropertyName("result");
            await MessageToJson.WriteInPartsAsync(_message.WrittenMemory, schema, json, FlushAsync);
            json.WriteEndObject();
            await json.FlushAsync(context.RequestAborted);
            socket?.IsWithinMessage = false;
            await body.WriteAsync("\n"u8.ToArray(), context.RequestAborted);
            return true;
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            return false;
        }

        async ValueTask FlushAsync()
        {
            await json.FlushAsync(context.RequestAborted);
            await body.FlushAsync(context.RequestAborted);
        }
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
