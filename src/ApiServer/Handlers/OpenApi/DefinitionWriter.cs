using System.Text;
using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// Writes all schemas that were referred to, and those that they refer to. They have what patches, server-side apply
/// and generated clients need (kube-openapi, pkg/generators).
/// </summary>
internal sealed class DefinitionWriter(JsonWriter json, SpecificationVersion version, IEnumerable<string> apiVersions)
{
    private static readonly Lazy<Dictionary<TypeTable, KindDescription>> Kinds =
        new(() => Scheme.Kinds.Concat(Scheme.OptInKinds).ToDictionary(kind => kind.Table));

    private readonly HashSet<string> _named = [];
    private readonly Queue<Definition> _waiting = new();

    /// <summary>The schemas of the custom kinds in the document.</summary>
    public required CustomSchemas Custom { get; init; }

    public required FeatureSet Features { get; init; }

    /// <summary>What stands before a schema's name in a reference.</summary>
    public static string PrefixOf(SpecificationVersion version) =>
        version == SpecificationVersion.Two ? "#/definitions/" : "#/components/schemas/";

    /// <summary>Writes a reference; the schema will be written by <see cref="WriteAll"/>.</summary>
    public void Refer(Definition definition) => json.Object(() =>
    {
        if (definition == Definition.Text)
        {
            json.Text("type", "string");
            return;
        }

        WriteReference(definition);
    });

    /// <summary>Writes the schemas; the last step of a document.</summary>
    public void WriteAll() => json.Object(() =>
    {
        while (_waiting.TryDequeue(out Definition? next))
        {
            json.Object(next.Name, () => Write(next));
        }
    });

    private void WriteReference(Definition definition)
    {
        json.Text("$ref", PrefixOf(version) + definition.Name);
        Include(definition);
    }

    private void Include(Definition definition)
    {
        if (_named.Add(definition.Name))
        {
            _waiting.Enqueue(definition);
        }
    }

    private void Write(Definition definition)
    {
        switch (definition)
        {
            case Definition.Described described:
                WriteType(described.Table);
                break;
            case Definition.Custom { Kind: var kind }:
                Custom.WriteTo(json, kind);
                WriteKinds(kind.Name, [kind.ApiVersion]);
                WriteSelectable(kind);
                Include(Definition.Of(ObjectMeta.Table));
                break;
            case Definition.ListOf list:
                WriteList(list.Kind);
                break;
            default:
                PlainDefinitions.Write(json, definition.Name, version);
                break;
        }
    }

    private void WriteType(TypeTable table)
    {
        KindDescription? kind = Kinds.Value.GetValueOrDefault(table);
        WriteDescription(table.Documentation);
        json.Text("type", "object");
        if (table.Fields.Count > 0)
        {
            json.Object("properties", () =>
            {
                WriteTypeMeta(kind);
                foreach (FieldRow field in table.Fields.Where(field => field.KnownSince <= Features.Version))
                {
                    json.Object(field.Name, () => WriteField(table, field));
                }
            });
        }

        json.Texts(
            "required", [.. table.Fields.Where(field => IsRequired(table, field)).Select(field => field.Name)]);
        MergeMarkers.WriteUnion(json, table);
        if (table.IsAtomic)
        {
            json.Text("x-kubernetes-map-type", "atomic");
        }

        if (table == DeleteOptions.Table || table == WatchEvent.Table)
        {
            // These types belong to every group and version.
            WriteKinds(table.Name, apiVersions);
        }
        else if (kind is not null)
        {
            WriteKinds(kind.Name, [kind.ApiVersion]);
        }
    }

    private bool IsRequired(TypeTable owner, FieldRow field) => field.IsRequired
        && (!Features.Has(Feature.OptionalSliceEndpoints)
            || (owner.Name, field.Name) is not ("EndpointSlice", "endpoints"));

    private void WriteList(KindDescription kind)
    {
        WriteDescription($"Several objects of the kind {kind.Name}.");
        json.Text("type", "object");
        json.Object("properties", () =>
        {
            WriteTypeMeta(kind);
            string? empty = kind.Custom is null ? "{}" : null;
            json.Object("metadata", () =>
            {
                WriteDefault(empty);
                WriteDescribed(Definition.Of(ListMeta.Table), "Which state this is.");
            });
            json.Object("items", () =>
            {
                WriteDescription("The objects.");
                json.Text("type", "array");
                json.Object("items", () => WriteElement(Definition.Of(kind), empty));
            });
        });
        json.Texts("required", ["items"]);
        WriteKinds(kind.ListName, [kind.ApiVersion]);
        WriteSelectable(kind);
    }

    private void WriteSelectable(KindDescription kind)
    {
        if (kind.Custom is not null && kind.SelectableFields.Length > 0)
        {
            json.Array(
                "x-kubernetes-selectable-fields",
                kind.SelectableFields,
                field => json.Object(() => json.Text("fieldPath", field.Name)));
        }
    }

    private void WriteTypeMeta(KindDescription? kind)
    {
        if (kind is not null)
        {
            WriteText("apiVersion", "Group and version of this kind of object, such as apps/v1.");
            WriteText("kind", "The kind of object.");
        }
    }

    private void WriteText(string name, string description) => json.Object(name, () =>
    {
        WriteDescription(description);
        json.Text("type", "string");
    });

    private void WriteKinds(string name, IEnumerable<string> versions) =>
        json.Array("x-kubernetes-group-version-kind", versions, each => json.Object(() =>
        {
            int slash = each.IndexOf('/', StringComparison.Ordinal);
            json.Text("group", slash < 0 ? "" : each[..slash]);
            json.Text("kind", name);
            json.Text("version", each[(slash + 1)..]);
        }));

    private void WriteField(TypeTable owner, FieldRow field)
    {
        switch (field.Shape)
        {
            case FieldShape.List:
                WriteDescription(field.Documentation);
                json.Text("type", "array");
                json.Object("items", () => WriteValue(owner, field));
                break;
            case FieldShape.Map:
                WriteDescription(field.Documentation);
                json.Text("type", "object");
                json.Object("additionalProperties", () => WriteValue(owner, field));
                break;
            default:
                WriteSingle(owner, field);
                break;
        }

        MergeMarkers.Write(json, owner, field);
    }

    private void WriteSingle(TypeTable owner, FieldRow field)
    {
        if (Target(owner, field) is { } target)
        {
            string own = field.Documentation;
            WriteDefault(DefaultOf(field));
            WriteDescribed(target, own.Length > 0 ? own : field.Object?.Documentation ?? "");
            return;
        }

        WriteDescription(field.Documentation);
        WriteValue(owner, field);
    }

    /// <summary>OpenAPI 3 allows nothing beside a reference.</summary>
    private void WriteDescribed(Definition definition, string description)
    {
        WriteDescription(description);
        if (version == SpecificationVersion.Two)
        {
            WriteReference(definition);
            return;
        }

        json.Array("allOf", [definition], Refer);
    }

    private void WriteValue(TypeTable owner, FieldRow field)
    {
        if (Target(owner, field) is { } target)
        {
            WriteElement(target, DefaultOf(field));
            return;
        }

        if (field.Type == FieldType.Strings)
        {
            json.Text("type", "array");
            json.Object("items", () => WriteScalar(owner, field));
            return;
        }

        WriteScalar(owner, field);
    }

    private void WriteScalar(TypeTable owner, FieldRow field)
    {
        ScalarForm.Of(field.Type).Write(json);
        WriteDefault(field.PublishedDefault);
        json.Texts("enum", FieldEnums.Of(owner, field, Features));
    }

    private void WriteElement(Definition definition, string? defaultValue)
    {
        if (defaultValue is null)
        {
            WriteReference(definition);
            return;
        }

        WriteDefault(defaultValue);
        WriteDescribed(definition, "");
    }

    /// <summary>Upstream removes all defaults from OpenAPI 2.</summary>
    private void WriteDefault(string? value)
    {
        if (value is not null && version == SpecificationVersion.Three)
        {
            json.Property("default");
            json.Raw(Encoding.UTF8.GetBytes(value));
        }
    }

    private void WriteDescription(string text)
    {
        if (text.Length > 0)
        {
            json.Text("description", text);
        }
    }

    /// <summary>Types with their own form of JSON have no default.</summary>
    private static string? DefaultOf(FieldRow field) => field.Type == FieldType.Object ? field.PublishedDefault : null;

    /// <summary>Null if the field's schema is written in place.</summary>
    private static Definition? Target(TypeTable owner, FieldRow field) => field.Type switch
    {
        _ when field.Object is { } table => Definition.Of(table),
        FieldType.Time => new Definition.Plain(DefinitionNames.Time),
        FieldType.MicroTime => new Definition.Plain(DefinitionNames.MicroTime),
        FieldType.Quantity => new Definition.Plain(DefinitionNames.Quantity),
        FieldType.IntOrString => new Definition.Plain(DefinitionNames.IntOrString),
        FieldType.Json => new Definition.Plain(DefinitionNames.OfAnything(owner, field)),
        _ => null,
    };
}
