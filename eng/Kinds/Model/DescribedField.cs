namespace Keelson.Kinds.Model;

/// <summary>A field of a type, in the order of JSON.</summary>
internal sealed record DescribedField : IDocumented
{
    public required int Line { get; init; }

    /// <summary>The field number in protobuf.</summary>
    public required int Number { get; init; }

    /// <summary>The name in JSON; empty for an inline field.</summary>
    public required string Name { get; init; }

    public FieldShape Shape { get; init; }

    /// <summary>The name of the type; of its elements for lists and maps.</summary>
    public required string Type { get; init; }

    public Presence Presence { get; init; }

    /// <summary>In JSON its fields belong to the surrounding object; in protobuf it is a message of its own.</summary>
    public bool IsInline { get; init; }

    /// <summary>An object that JSON omits if it is empty (Go's omitzero), but protobuf does not.</summary>
    public bool OmitsZero { get; init; }

    /// <summary>JSON has null instead of omitting the field.</summary>
    public bool IsAlwaysWritten { get; init; }

    /// <summary>How patches and server-side apply merge it.</summary>
    public FieldMerging Merging { get; init; } = FieldMerging.Whole;

    /// <summary>Must be set by clients.</summary>
    public bool IsRequired { get; init; }

    /// <summary>The value if it is not set; "{}" for an empty object.</summary>
    public string? Default { get; init; }

    /// <summary>Quantities are rounded up to thousandths, Kubernetes' smallest unit.</summary>
    public bool IsRoundedToMilli { get; init; }

    /// <summary>Belongs to a disabled feature; values from clients are dropped.</summary>
    public bool IsDisabled { get; init; }

    /// <summary>The first minor version whose types have the field, served or not; 0 for all.</summary>
    public int KnownSince { get; init; }

    /// <summary>The feature without which a cluster drops the field's values; null if none is needed.</summary>
    public string? Feature { get; init; }

    /// <summary>Some versions serve the field, and older ones drop it.</summary>
    public bool IsNewer => (KnownSince > 0 || Feature is not null) && !IsDisabled;

    /// <summary>Applying defaults changes the field.</summary>
    public bool HasDefault => Default is not null || IsRoundedToMilli || IsDisabled;

    /// <summary>Limits of the value.</summary>
    public FieldChecks Checks { get; init; } = FieldChecks.None;

    /// <summary>The values that OpenAPI lists, if they are not those of the checks; empty for none.</summary>
    public IReadOnlyList<string>? PublishedValues { get; init; }

    /// <summary>OpenAPI states the default, or the zero value if there is none.</summary>
    public bool IsDefaultPublished { get; init; }

    /// <summary>Limits of nested objects do not apply here.</summary>
    public bool IsUnchecked { get; init; }

    public string Documentation { get; set; } = "";

    /// <summary>The name of the C# property.</summary>
    public string Property => string.Concat(
        Name.Split(['-', '$'], StringSplitOptions.RemoveEmptyEntries)
            .Select(part => char.ToUpperInvariant(part[0]) + part[1..]));
}
