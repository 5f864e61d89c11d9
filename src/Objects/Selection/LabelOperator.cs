namespace Keelson.Objects.Selection;

/// <summary>The operator of a label requirement.</summary>
internal enum LabelOperator
{
    /// <summary>The label has one of the values; also written "=" and "==".</summary>
    In,

    /// <summary>The label has none of the values, or is missing; also written "!=".</summary>
    NotIn,

    Exists,

    DoesNotExist,

    /// <summary>The label is an integer above the value.</summary>
    GreaterThan,

    /// <summary>The label is an integer below the value.</summary>
    LessThan,
}
