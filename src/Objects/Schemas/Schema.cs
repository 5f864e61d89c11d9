using System.Collections.ObjectModel;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Schemas;

/// <summary>
/// A structural schema, without its descriptions (apiextensions-apiserver, pkg/apiserver/schema). Immutable. Equal
/// parts share one instance, even across kinds, so a schema does not know its own path.
/// </summary>
/// <remarks>
/// At the root of a custom kind and in an embedded resource, apiVersion, kind and metadata exist whether
/// <see cref="Properties"/> has them or not. Schemas of built-in kinds may contain themselves.
/// </remarks>
internal sealed class Schema
{
    /// <summary>Tells a built-in kind's quantity from other values that are a number or a string.</summary>
    public const string QuantityFormat = "quantity";

    /// <summary>Any value, kept as it is.</summary>
    public static readonly Schema Anything = new() { PreservesUnknown = true, IsNullable = true };

    public SchemaType Type { get; init; }

    /// <summary>"date-time", for example; empty for none.</summary>
    public string Format { get; init; } = "";

    public bool IsNullable { get; init; }

    /// <summary>For a missing value. Shared: copy it before it becomes part of an object.</summary>
    public DocumentNode? Default { get; init; }

    public IReadOnlyDictionary<string, Schema> Properties { get; init; } = ReadOnlyDictionary<string, Schema>.Empty;

    /// <summary>The schema of the values of a map: additionalProperties, if that is a schema.</summary>
    public Schema? Values { get; init; }

    /// <summary>additionalProperties: true for a schema too; null if it is not set.</summary>
    public bool? AllowsOthers { get; init; }

    /// <summary>The schema of the items of a list.</summary>
    public Schema? Items { get; init; }

    public ListType ListType { get; init; }

    /// <summary>The fields that tell the items of a <see cref="ListType.Map"/> apart.</summary>
    public IReadOnlyList<string> ListKeys { get; init; } = [];

    /// <summary>An object or a map is one value: x-kubernetes-map-type.</summary>
    public bool IsAtomic { get; init; }

    /// <summary>Fields that the schema does not name are kept.</summary>
    public bool PreservesUnknown { get; init; }

    /// <summary>The value is a whole Kubernetes object.</summary>
    public bool IsEmbedded { get; init; }

    public SchemaLimits Limits { get; init; } = SchemaLimits.None;

    /// <summary>Expressions in CEL that the value must satisfy: x-kubernetes-validations.</summary>
    public IReadOnlyList<ValidationRule> Rules { get; init; } = [];

    /// <summary>This schema or one below it has <see cref="Rules"/>. Known for custom kinds only.</summary>
    public bool HasRules { get; init; }

    /// <summary>A schema below this one has a <see cref="Default"/>. Known for custom kinds only.</summary>
    public bool HasDefaults { get; init; }

    /// <summary>Whether a name is one of those that every Kubernetes object has.</summary>
    public static bool IsImplicit(string name) => name is "apiVersion" or "kind" or "metadata";

    /// <summary>The schema of a member of an object or a map; null if the schema says nothing about it.</summary>
    public Schema? Member(string name) => Properties.TryGetValue(name, out Schema? property) ? property : Values;
}
