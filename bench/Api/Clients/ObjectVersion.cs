using System.Text;

namespace Keelson.Bench.Api.Clients;

/// <summary>Reads resourceVersion from responses, the only field that clients here need.</summary>
internal static class ObjectVersion
{
    private static ReadOnlySpan<byte> Name => "\"resourceVersion\":\""u8;

    /// <summary>Of an object: the first occurrence.</summary>
    public static string First(ReadOnlySpan<byte> response) => Read(response, response.IndexOf(Name));

    /// <summary>Of a list, whose metadata follows its items.</summary>
    public static string Last(ReadOnlySpan<byte> response) => Read(response, response.LastIndexOf(Name));

    private static string Read(ReadOnlySpan<byte> response, int found)
    {
        if (found < 0)
        {
            throw new IOException("the answer has no resourceVersion");
        }

        ReadOnlySpan<byte> value = response[(found + Name.Length)..];
        return Encoding.UTF8.GetString(value[..value.IndexOf((byte)'"')]);
    }
}
