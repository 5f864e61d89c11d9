using System.Security.Cryptography;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>A document that is the same for all clients, ready to be sent.</summary>
/// <param name="ContentType">For the header.</param>
internal sealed record CachedDocument(ReadOnlyMemory<byte> Content, string ContentType, string Hash)
{
    public static CachedDocument Make(Action<JsonWriter> write, string contentType = MediaRange.Json)
    {
        var output = new PooledBuffer();
        write(new JsonWriter(output));
        return Keep(output, contentType);
    }

    /// <param name="output">Released by this method.</param>
    /// <param name="contentType">For the header.</param>
    public static CachedDocument Keep(PooledBuffer output, string contentType)
    {
        byte[] content = output.Written.ToArray();
        output.Release();
        return new CachedDocument(content, contentType, Convert.ToHexString(SHA256.HashData(content)));
    }

    public DocumentResponse Handle() => new(Content) { ContentType = ContentType, EntityTag = $"\"{Hash}\"" };
}
