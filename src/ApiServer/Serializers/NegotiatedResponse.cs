using System.Buffers;
using Keelson.ApiServer.Requests;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Serializers;

/// <summary>A document that is not stored, such as an error, in the format that the client prefers.</summary>
internal sealed class NegotiatedResponse(ApiDocument document) : Response
{
    public int Code { get; init; } = StatusCodes.Status200OK;

    public int RetryAfterSeconds { get; init; }

    /// <summary>Custom resources have protobuf for errors only.</summary>
    public bool HasProtobuf { get; init; } = true;

    public override Task SendAsync(HttpContext http, CancellationToken cancellation)
    {
        AuditNotes.Of(http)?.RecordResponse(document);
        string type = Negotiation.ChooseType(http.Request.Headers.Accept.ToString());
        if (type == MediaRange.Protobuf && !HasProtobuf)
        {
            type = MediaRange.Json;
        }

        var response = new DocumentResponse(Write(type, http.Request.IsTrue("pretty")))
        {
            Code = Code,
            ContentType = type,
            RetryAfterSeconds = RetryAfterSeconds,
        };
        return response.SendAsync(http, cancellation);
    }

    private ProtoBuffer Write(string type, bool isIndented)
    {
        var content = new ProtoBuffer();
        if (type == MediaRange.Protobuf)
        {
            ObjectProtobuf.Write(content, document);
            return content;
        }

        if (type == MediaRange.Json && !isIndented)
        {
            ObjectJson.Write(new JsonWriter(content), document);
            content.Write("\n"u8);
            return content;
        }

        var json = new PooledBuffer();
        ObjectJson.Write(new JsonWriter(json), document);
        if (type == MediaRange.Yaml)
        {
            YamlWriter.Write(content, json.WrittenMemory);
        }
        else
        {
            JsonIndenting.Write(content, json.Written);
        }

        json.Release();
        return content;
    }
}
