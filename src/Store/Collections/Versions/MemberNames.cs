using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store.Collections.Json;

namespace Keelson.Store.Collections.Versions;

/// <summary>
/// Names the members that a type stores and reads back, for a <see cref="VersionRecord"/>. A nested member is named
/// with the member that holds it, as in <c>Maker.Name</c>. Whole paths would have no end in a recursive type.
/// </summary>
internal static class MemberNames
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, ImmutableSortedSet<string>> Known = [];

    public static ImmutableSortedSet<string> Of(JsonTypeInfo contract) => Known.GetValue(
        contract, static type => VersionRecord.SetOf(List(KnownMembers.Of(type), holder: "", visited: [])));

    private static List<string> List(KnownMembers? type, string holder, HashSet<(Type, string)> visited)
    {
        if (type is null || !visited.Add((type.Contract.Type, holder)))
        {
            return [];
        }

        List<string> names = List(type.Elements, holder, visited);
        foreach ((int place, JsonPropertyInfo member) in ListStored(type))
        {
            names.Add(holder + member.Name);
            names.AddRange(List(type.At(place), $"{member.Name}.", visited));
        }

        foreach (JsonDerivedType derived in type.Contract.PolymorphismOptions?.DerivedTypes ?? [])
        {
            // A projection reads these members without their subclass, but another subclass may have the same names.
            var subclass = KnownMembers.Of(type.Contract.Options.GetTypeInfo(derived.DerivedType));
            names.AddRange(List(subclass, holder, visited));
            string label = $"{holder}{derived.TypeDiscriminator}:";
            names.AddRange(ListStored(subclass).Select(each => label + each.Item.Name));
        }

        return names;
    }

    private static IEnumerable<(int Index, JsonPropertyInfo Item)> ListStored(KnownMembers type) =>
        type.Contract.Properties.Index()
            .Where(each => each.Item is { Get: not null, IsExtensionData: false } && !type.IsComputed(each.Index));
}
