using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// The published schemas of custom kinds. The server does not keep their texts, so it reads the definitions when a
/// document is asked for (apiextensions-apiserver, pkg/controller/openapi: builder, v2).
/// </summary>
internal sealed class CustomSchemas(SpecificationVersion version)
{
    private const string Preserves = "x-kubernetes-preserve-unknown-fields";

    private static readonly DocumentNode IntOrString =
        DocumentNode.Parse("""[{"type":"integer"},{"type":"string"}]"""u8);

    private readonly Dictionary<KindDescription, byte[]> _written = [];

    public FeatureSet Features { get; init; } = FeatureSet.Newest;

    private bool IsV2 => version == SpecificationVersion.Two;

    /// <summary>Null if the store has answered.</summary>
    public async ValueTask<StatusError?> ReadAsync(
        ObjectStorage storage, IEnumerable<KindDescription> kinds, CancellationToken cancellation)
    {
        foreach (IGrouping<string, KindDescription> versions in kinds.Where(static kind => kind.Custom is not null)
            .GroupBy(static kind => $"{kind.Plural}.{kind.Group}"))
        {
            byte[] key = ObjectKeys.Of(CustomResourceDefinition.Definition, "", versions.Key);
            ApiResult<KeyResult> read = await storage.ReadAsync(key, cancellation);
            if (!read.IsOK)
            {
                return read.Error;
            }

            var definition = read.Value.Stored is { } stored
                ? (CustomResourceDefinition)new StorageCodec(CustomResourceDefinition.Definition).Decode(
                    stored.Value.Span, default)
                : null;
            foreach (KindDescription kind in versions)
            {
                _written[kind] = Publish(definition?.Spec.Versions?.Find(version => version.Name == kind.Version));
            }
        }

        return null;
    }

    /// <summary>Writes the members of a kind's schema into an object that was begun.</summary>
    public void WriteTo(JsonWriter json, KindDescription kind) => json.Raw(_written[kind].AsSpan(1..^1));

    private static DocumentScalar Text(string text) => new(ScalarKind.Text, text);

    private static DocumentObject Of(params ReadOnlySpan<(string Name, DocumentNode Value)> members)
    {
        var value = new DocumentObject();
        foreach ((string name, DocumentNode member) in members)
        {
            value.Members[name] = member;
        }

        return value;
    }

    private static bool Has(DocumentNode? schema, string flag) =>
        (schema as DocumentObject)?.Find(flag) == DocumentScalar.True;

    /// <summary>OpenAPI 2 cannot express everything. Schemas that would become too strict are relaxed.</summary>
    private static void Loosen(DocumentObject schema)
    {
        bool isOpen = Has(schema, "nullable") || Has(schema, Preserves);
        bool isUntyped = Has(schema, "nullable") || (isOpen && schema.Find("type") is DocumentScalar type
            && (type.Is("object") || type.Is("array")));
        string[] dropped =
        [
            "allOf", "anyOf", "oneOf", "not", "nullable", "default",
            .. isOpen ? ["items", "properties"] : Array.Empty<string>(), isUntyped ? "type" : "",
        ];
        Array.ForEach(dropped, name => schema.Members.Remove(name));
        if (schema.Find("required") is DocumentList required && required.Elements.RemoveAll(name =>
            Has(schema.Find("additionalProperties"), "nullable")
            || Has((schema.Find("properties") as DocumentObject)?.Find(((DocumentScalar)name).Text), "nullable")) > 0
            && required.Elements.Count == 0)
        {
            schema.Members.Remove("required");
        }
    }

    /// <summary>Says "integer or string" in plain OpenAPI, beside the schema's own alternatives.</summary>
    private static void Unfold(DocumentObject schema)
    {
        // A structural schema has types among its alternatives only for this purpose.
        static bool IsUnfolded(DocumentNode? node) =>
            (node as DocumentObject)?.Find("anyOf") is DocumentList { Elements: [DocumentObject first, ..] }
            && first.Find("type") is not null;
        List<DocumentNode> all = (schema.Find("allOf") as DocumentList)?.Elements ?? [];
        if (!IsUnfolded(schema) && !IsUnfolded(all.FirstOrDefault()) && !schema.Members.TryAdd("anyOf", IntOrString))
        {
            schema.Members["allOf"] = new DocumentList([Of(("anyOf", IntOrString)), .. all]);
        }
    }

    private byte[] Publish(CustomResourceDefinitionVersion? declared)
    {
        var output = new PooledBuffer();
        var json = new JsonWriter(output);
        JSONSchemaProps? source = declared?.Schema?.OpenAPIV3Schema;
        bool isOpen = source is null || (IsV2 && source.XKubernetesPreserveUnknownFields == true);
        JSONSchemaProps.WriteJson(json, isOpen ? new JSONSchemaProps { Type = "object" } : source!);
        var root = (DocumentObject)DocumentNode.Parse(output.Written);
        if (!isOpen)
        {
            Prepare(root);
            AddImplicit(root);
        }

        output.Clear();
        Documents.Write(json, root);
        byte[] written = output.Written.ToArray();
        output.Release();
        return written;
    }

    private void Prepare(DocumentObject schema)
    {
        if (!Features.Has(Feature.SchemaExamples))
        {
            schema.Members.Remove("example");
            schema.Members.Remove("externalDocs");
        }

        if (IsV2)
        {
            Loosen(schema);
        }
        else if (Has(schema, "x-kubernetes-int-or-string"))
        {
            Unfold(schema);
        }

        IEnumerable<DocumentNode?> below =
        [
            .. (schema.Find("properties") as DocumentObject)?.Members.Values ?? Enumerable.Empty<DocumentNode>(),
            schema.Find("items"), schema.Find("additionalProperties"),
        ];
        foreach (DocumentObject member in below.OfType<DocumentObject>())
        {
            Prepare(member);
        }

        if (Has(schema, "x-kubernetes-embedded-resource") && !(IsV2 && Has(schema, Preserves)))
        {
            AddImplicit(schema);
            List<DocumentNode> required = (schema.Find("required") as DocumentList)?.Elements ?? [];
            schema.Members["required"] = new DocumentList(
                [.. required.Append(Text("kind")).Append(Text("apiVersion")).DistinctBy(GoText.Of)]);
        }
    }

    /// <summary>The conformance tests look for the first words of these descriptions.</summary>
    private void AddImplicit(DocumentObject schema)
    {
        DocumentObject properties = schema.Find("properties") as DocumentObject ?? new DocumentObject();
        schema.Members["properties"] = properties;
        (string, DocumentNode) text = ("type", Text("string"));
        (string, DocumentNode) about = ("description", Text("Standard object's metadata: names, labels and owners."));
        (string, DocumentNode) reference =
            ("$ref", Text(DefinitionWriter.PrefixOf(version) + DefinitionNames.Of(ObjectMeta.Table)));
        properties.Members["apiVersion"] =
            Of(("description", Text("APIVersion defines the group and version of this kind of object.")), text);
        properties.Members["kind"] = Of(("description", Text("The kind of object.")), text);
        properties.Members["metadata"] =
            IsV2 ? Of(about, reference) : Of(about, ("allOf", new DocumentList([Of(reference)])));
    }
}
