using System.Globalization;
using System.Text;

namespace Keelson.Bench.Api.Clients;

/// <summary>Reads resourceVersion from responses, the only field that clients here need.</summary>
internal static class ObjectVersion
{
    private static ReadOnlySpan<byte> Name => "\"resourceVersion\":\""u8;

    /// <summary>Of an object: the first occurrence.</summary>
    public static string First(ReadOnlySpan<byte> response) => Read(response, response.IndexOf(Name));

    /// <summary>Keelson writes a list's metadata after its items, and kube-apiserver before them.</summary>
    public static long OfList(ReadOnlySpan<byte> response) => Math.Max(
        long.Parse(First(response), CultureInfo.InvariantCulture),
        long.Parse(Read(response, response.LastIndexOf(Name)), CultureInfo.InvariantCulture));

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
