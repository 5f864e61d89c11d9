using Keelson.Objects.Json;

namespace Keelson.Client.Yaml;

/// <summary>Bounds an object that is converted to YAML or to indented JSON.</summary>
internal static class IndentedSize
{
    /// <summary>The limit of one converted object: indentation can make a deep one a thousand times larger.</summary>
    public const int ObjectBytesMax = 32 << 20;

    /// <exception cref="ObjectFormatException">It is over the limit.</exception>
    public static void Check(int bytes)
    {
        if (bytes > ObjectBytesMax)
        {
            throw new ObjectFormatException($"it has over {ObjectBytesMax} bytes when indented: ask for compact JSON");
        }
    }
}
