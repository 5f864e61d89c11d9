using System.Text.Json.Serialization;

namespace Keelson.Objects;

/// <summary>Names a kind of your own. Use <see cref="CustomKindAttribute{TJson}"/>.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public abstract class CustomKindAttribute : Attribute
{
    private protected CustomKindAttribute(string apiVersion) => ApiVersion = apiVersion;

    /// <summary>Group and version: "example.com/v1".</summary>
    public string ApiVersion { get; }

    /// <summary>The name in paths; if empty, the English plural of the class's name, in lower case.</summary>
    public string Plural { get; init; } = "";

    /// <summary>Another name for kubectl; empty for none.</summary>
    public string ShortName { get; init; } = "";

    /// <summary>The objects belong to no namespace.</summary>
    public bool IsClusterScoped { get; init; }

    internal abstract JsonSerializerContext CreateContext();
}
