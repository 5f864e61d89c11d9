using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Objects.MetaV1;

namespace Keelson.Client;

/// <summary>A list, or a page of it.</summary>
/// <param name="Metadata">The version of the list, and the token that continues it.</param>
/// <param name="Items">In the order of their names.</param>
public sealed record ObjectList<T>(ListMeta Metadata, IReadOnlyList<T> Items)
    where T : KubernetesObject
{
    /// <summary>Always "List", as in kubectl's output, where each item names its own kind.</summary>
    /// <exception cref="JsonException">The document that is read is no list of these items.</exception>
    [JsonPropertyName("kind")]
    public string Kind
    {
        get => "List";
        init
        {
            // An error's Status would otherwise be an empty list.
            if (value is not (null or "" or "List") && !(value.EndsWith("List", StringComparison.Ordinal)
                && Items.All(item => value == $"{item?.Kind.Name}List")))
            {
                throw new JsonException($"expected a list of {typeof(T).Name}, found {value}");
            }
        }
    }

    /// <summary>The version of <see cref="Kind"/>, not that of the items.</summary>
    [JsonPropertyName("apiVersion")]
    public string ApiVersion => "v1";

    // JsonSerializer passes null for whatever a document lacks.
    [JsonPropertyName("metadata")]
    public ListMeta Metadata { get; init; } = Metadata ?? new();

    [JsonPropertyName("items")]
    public IReadOnlyList<T> Items { get; init; } = Items ?? [];

    /// <summary>The objects that exist too, but are missing from <see cref="Items"/>.</summary>
    [JsonPropertyName("undecodable")]
    public IReadOnlyList<UndecodableObject> Undecodable { get; init => field = value ?? []; } = [];

    internal ObjectList<TOther> Cast<TOther>()
        where TOther : KubernetesObject => new(Metadata, [.. Items.Cast<TOther>()]) { Undecodable = Undecodable };
}
