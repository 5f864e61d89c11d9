using Keelson.Objects.Patches;

namespace Keelson.Objects.Schemas;

/// <summary>What a schema requires of a value beyond its type, under the names of JSON Schema.</summary>
internal sealed record SchemaLimits
{
    public static readonly SchemaLimits None = new();

    public double? Minimum { get; init; }

    public double? Maximum { get; init; }

    public bool ExclusiveMinimum { get; init; }

    public bool ExclusiveMaximum { get; init; }

    public double? MultipleOf { get; init; }

    public long? MinLength { get; init; }

    public long? MaxLength { get; init; }

    /// <summary>In the syntax of RE2; empty for none.</summary>
    public string Pattern { get; init; } = "";

    public long? MinItems { get; init; }

    public long? MaxItems { get; init; }

    public long? MinProperties { get; init; }

    public long? MaxProperties { get; init; }

    public IReadOnlyList<string> Required { get; init; } = [];

    /// <summary>The allowed values; empty for all.</summary>
    public IReadOnlyList<DocumentNode> Enum { get; init; } = [];

    public IReadOnlyList<Schema> AllOf { get; init; } = [];

    public IReadOnlyList<Schema> AnyOf { get; init; } = [];

    public IReadOnlyList<Schema> OneOf { get; init; } = [];

    public Schema? Not { get; init; }
}
