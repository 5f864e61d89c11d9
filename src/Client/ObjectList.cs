using Keelson.Objects.MetaV1;

namespace Keelson.Client;

/// <summary>A list, or a page of it.</summary>
/// <param name="Metadata">The version of the list, and the token that continues it.</param>
/// <param name="Items">In the order of their names.</param>
public sealed record ObjectList<T>(ListMeta Metadata, IReadOnlyList<T> Items)
    where T : KubernetesObject
{
    /// <summary>The objects that exist too, but are missing from <see cref="Items"/>.</summary>
    public IReadOnlyList<UndecodableObject> Undecodable { get; init; } = [];

    internal ObjectList<TOther> Cast<TOther>()
        where TOther : KubernetesObject => new(Metadata, [.. Items.Cast<TOther>()]) { Undecodable = Undecodable };
}
