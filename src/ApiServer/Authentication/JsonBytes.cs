using Keelson.Objects.Json;

namespace Keelson.ApiServer.Authentication;

/// <summary>JSON that outlasts the buffer that it was written to.</summary>
internal static class JsonBytes
{
    public static byte[] Of(Action<JsonWriter> write)
    {
        var content = new PooledBuffer();
        try
        {
            write(new JsonWriter(content));
            return content.Written.ToArray();
        }
        finally
        {
            content.Release();
        }
    }
}
