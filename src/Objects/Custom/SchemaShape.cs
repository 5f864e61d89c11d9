using System.Security.Cryptography;
using Keelson.Objects.Json;
using Keelson.Objects.Schemas;

namespace Keelson.Objects.Custom;

/// <summary>
/// A hash of everything in a schema that pruning and defaulting depend on. An object that was stored under the same
/// hash is served without being decoded.
/// </summary>
internal static class SchemaShape
{
    /// <summary>Eight hexadecimal digits.</summary>
    public static string Of(Schema schema) => Convert.ToHexStringLower(Hash(schema, []), 0, 4);

    private static byte[] Hash(Schema? schema, Dictionary<Schema, byte[]> known)
    {
        if (schema is null)
        {
            return [];
        }

        if (known.TryGetValue(schema, out byte[]? found))
        {
            return found;
        }

        var output = new PooledBuffer();
        var json = new JsonWriter(output);
        json.Text($"{schema.IsNullable} {schema.PreservesUnknown} {schema.IsEmbedded} {schema.AllowsOthers}");
        json.Text(schema.Default is null ? "" : Documents.TextOf(schema.Default));
        json.Base64(Hash(schema.Items, known));
        json.Base64(Hash(schema.Values, known));
        foreach ((string name, Schema member) in schema.Properties.OrderBy(
            static pair => pair.Key, StringComparer.Ordinal))
        {
            json.Text(name);
            json.Base64(Hash(member, known));
        }

        byte[] hash = known[schema] = SHA256.HashData(output.Written);
        output.Release();
        return hash;
    }
}
