using System.Text;
using System.Text.Json;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Objects.Json;

namespace Keelson.Hosting.Text;

/// <summary>Reads YAML as the API server does.</summary>
internal static class YamlDocument
{
    /// <summary>Whether kubectl would read this file of a directory.</summary>
    public static bool HasExtension(string path) => Path.GetExtension(path) is ".yaml" or ".yml" or ".json";

    /// <summary>The file itself, or those of a directory in the order of their names.</summary>
    public static IEnumerable<string> FilesAt(string path) => Directory.Exists(path)
        ? Directory.EnumerateFiles(path).Where(HasExtension).Order(StringComparer.Ordinal)
        : [path];

    /// <param name="source">Where the text is from, for errors.</param>
    /// <param name="mustEnd">Whether text after the first document is an error.</param>
    /// <exception cref="FormatException">The text is not YAML.</exception>
    public static JsonElement ToJson(string yaml, string source, bool mustEnd = false)
    {
        var json = new PooledBuffer();
        try
        {
            YamlReader.CopyTo(new JsonWriter(json), Encoding.UTF8.GetBytes(yaml), mustEnd);
            // The reader has limited the depth, and schemas exceed the default.
            return JsonElement.Parse(json.Written, new JsonDocumentOptions { MaxDepth = int.MaxValue });
        }
        catch (ObjectFormatException exception)
        {
            throw new FormatException($"the document at {source}: {exception.Message}", exception);
        }
        finally
        {
            json.Release();
        }
    }
}
