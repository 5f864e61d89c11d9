namespace Keelson.Objects;

/// <summary>What the definition of a kind says about a field of its spec or status, beyond its type.</summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
public sealed class CustomFieldAttribute : Attribute
{
    /// <summary>For kubectl explain.</summary>
    public string Description { get; init; } = "";

    /// <summary>The heading under which kubectl get shows the field; empty for none.</summary>
    public string Column { get; init; } = "";

    /// <summary>The lower bound of a number.</summary>
    public double Minimum { get; init; } = double.NegativeInfinity;

    /// <summary>The upper bound of a number.</summary>
    public double Maximum { get; init; } = double.PositiveInfinity;

    /// <summary>The greatest length of a text, a list or a map; 0 for no limit.</summary>
    public int MaxLength { get; init; }

    /// <summary>A regular expression for a text.</summary>
    public string Pattern { get; init; } = "";

    /// <summary>The field that tells the items of a list apart, so that each can have its own manager.</summary>
    public string ListKey { get; init; } = "";

    /// <summary>An expression in CEL that must hold: "self == oldSelf".</summary>
    public string Rule { get; init; } = "";
}
