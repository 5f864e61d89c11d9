using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Notices a migration that has given a member its name in C#, although a naming policy or an attribute stores it under
/// another. Reading would skip that member.
/// </summary>
internal static class MigratedNames
{
    /// <returns><paramref name="migrated"/>.</returns>
    /// <exception cref="JsonException">It has such a member.</exception>
    public static Bytes Require(Bytes migrated, JsonTypeInfo contract)
    {
        var reader = new Utf8JsonReader(migrated.Span, new JsonReaderOptions { MaxDepth = contract.Options.MaxDepth });
        return reader.Read() && UnknownMemberScan.Find(ref reader, KnownMembers.Of(contract), Describe) is { } mistake
            ? throw new JsonException(mistake)
            : migrated;
    }

    private static string? Describe(KnownMembers owner, string name) => owner.StoredNameOf(name) is { } stored
        ? $"expected the member \"{stored}\" after the migration, found \"{name}\": use names as they are stored"
        : null;
}
