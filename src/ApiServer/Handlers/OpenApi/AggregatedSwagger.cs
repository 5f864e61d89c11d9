using System.Runtime.InteropServices;
using System.Text.Json;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.Json;
using Keelson.Objects.Patches;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// The parts that aggregated servers contribute to the one OpenAPI 2 document (kube-openapi, pkg/aggregator).
/// </summary>
internal static class AggregatedSwagger
{
    private const string Paths = "paths";

    private static readonly string[] Sections = [Paths, "definitions", "parameters"];

    /// <summary>
    /// The paths of one group version, and what they refer to. Null if the document is malformed, which must not spoil
    /// that of the whole cluster.
    /// </summary>
    /// <param name="document">The aggregated server's OpenAPI document.</param>
    /// <param name="version">The group version that the server's APIService registers.</param>
    public static CachedDocument? Extract(DocumentNode document, ServedGroupVersion version)
    {
        var part = new DocumentObject();
        Array.ForEach(Sections, name => part.Members[name] = new DocumentObject());
        foreach ((string path, DocumentNode item) in SectionOf(document, Paths)
            .Where(path => path.Key.StartsWith($"/{version.Path}/", StringComparison.Ordinal)))
        {
            SectionOf(part, Paths)[path] = item;
        }

        return TryAddReferenced(document, part) ? EncodeIfValid(part) : null;
    }

    /// <summary>The first schema of a name stays: every server has its own copy of those for metadata.</summary>
    public static CachedDocument Merge(CachedDocument own, IEnumerable<CachedDocument> parts)
    {
        JsonDocument[] all = [.. parts.Prepend(own).Select(SwaggerProtobuf.Parse)];
        CachedDocument merged = CachedDocument.Make(json => json.Object(() =>
        {
            foreach (JsonProperty member in all[0].RootElement.EnumerateObject())
            {
                if (!Sections.Contains(member.Name))
                {
                    Copy(json, member);
                    continue;
                }

                json.Object(member.Name, () => Copy(json, all
                    .SelectMany(each => each.RootElement.GetProperty(member.Name).EnumerateObject())
                    .DistinctBy(static entry => entry.Name)));
            }
        }));
        Array.ForEach(all, static each => each.Dispose());
        return merged;
    }

    private static void Copy(JsonWriter json, params IEnumerable<JsonProperty> members)
    {
        foreach (JsonProperty member in members)
        {
            json.Property(member.Name);
            json.Raw(JsonMarshal.GetRawUtf8Value(member.Value));
        }
    }

    private static bool TryAddReferenced(DocumentNode document, DocumentObject part)
    {
        Queue<string> waiting = new(ReferencesIn(part));
        while (waiting.TryDequeue(out string? reference))
        {
            if (reference.Split('/', 3) is not ["#", ("definitions" or "parameters") and var section, var name]
                || !SectionOf(document, section).TryGetValue(name, out DocumentNode? target))
            {
                return false;
            }

            if (SectionOf(part, section).TryAdd(name, target))
            {
                ReferencesIn(target).ToList().ForEach(waiting.Enqueue);
            }
        }

        return true;
    }

    private static IEnumerable<string> ReferencesIn(DocumentNode node) => node switch
    {
        DocumentObject value when value.Find("$ref") is DocumentScalar reference => [reference.Text],
        DocumentObject value => value.Members.Values.SelectMany(ReferencesIn),
        DocumentList list => list.Elements.SelectMany(ReferencesIn),
        _ => [],
    };

    private static Dictionary<string, DocumentNode> SectionOf(DocumentNode document, string name) =>
        ((document as DocumentObject)?.Find(name) as DocumentObject)?.Members ?? [];

    /// <summary>The encoding as protobuf needs the right type in each place.</summary>
    private static CachedDocument? EncodeIfValid(DocumentObject part)
    {
        var output = new ProtoBuffer();
        try
        {
            CachedDocument encoded = CachedDocument.Make(part.WriteTo);
            using JsonDocument parsed = SwaggerProtobuf.Parse(encoded);
            new SwaggerProtobuf(output).WriteSections(parsed.RootElement);
            return encoded;
        }
        catch (Exception exception) when (
            exception is InvalidOperationException or KeyNotFoundException or FormatException or JsonException)
        {
            return null;
        }
        finally
        {
            output.Release();
        }
    }
}
