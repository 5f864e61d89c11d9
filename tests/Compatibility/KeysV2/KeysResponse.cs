using System.Text.Json.Nodes;

namespace Keelson.Compatibility.KeysV2;

/// <summary>A response of the v2 API as far as two servers must agree.</summary>
internal static class KeysResponse
{
    private const int LongTtl = 10;

    /// <summary>The requests' long TTLs are multiples of this.</summary>
    private const int TtlStep = 100;

    /// <summary>Status, headers and content. The order in which etcd lists nodes is random.</summary>
    public static string Of(HttpResponseMessage response, string body)
    {
        string[] headers =
        [
            .. response.Headers.Where(static header => header.Key.StartsWith("X-", StringComparison.Ordinal))
                .Select(static header => header.Key == "X-Etcd-Index"
                    ? $"{header.Key}={string.Join(',', header.Value)}"
                    : header.Key)
                .Order(StringComparer.Ordinal),
        ];
        string allow = string.Join(',', response.Content.Headers.Allow);
        return $"{(int)response.StatusCode} {response.Content.Headers.ContentType} {string.Join(' ', headers)} "
            + $"{response.Headers.Location}{allow}\n{Of(body)}";
    }

    /// <summary>The content: texts as they are, objects without times.</summary>
    public static string Of(string body) =>
        string.Join('\n', body.Split('\n').Select(static line => line.StartsWith('{') ? OfObject(line) : line));

    private static string OfObject(string json)
    {
        JsonNode parsed = JsonNode.Parse(json)!;
        Normalize(parsed);
        return parsed.ToJsonString();
    }

    private static void Normalize(JsonNode? node)
    {
        if (node is not JsonObject fields)
        {
            return;
        }

        if (fields.ContainsKey("expiration"))
        {
            fields["expiration"] = "TIME";
        }

        if (fields["ttl"]?.GetValue<long>() is { } ttl and >= LongTtl)
        {
            // A server that stalls before a write has some seconds more left than the other.
            fields["ttl"] = (ttl + (TtlStep / 2)) / TtlStep * TtlStep;
        }

        Normalize(fields["node"]);
        Normalize(fields["prevNode"]);
        if (fields["nodes"] is JsonArray nodes)
        {
            JsonNode[] sorted =
                [.. nodes.Select(static each => each!.DeepClone()).OrderBy(static each => $"{each["key"]}")];
            Array.ForEach(sorted, Normalize);
            fields["nodes"] = new JsonArray(sorted);
        }
    }
}
