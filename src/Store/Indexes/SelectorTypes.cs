using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>
/// Finds the members that a selector names, and whose stored form does not decide their value: an enum may be stored by
/// name, and a local time is read in the program's zone.
/// </summary>
internal static class SelectorTypes
{
    /// <summary>For example <c>Status: enum {Closed=1 Open=0}</c>.</summary>
    public static IEnumerable<string> Describe(JsonTypeInfo value, string selector)
    {
        HashSet<string> words = [.. SelectorSource.WordsOf(selector).Select(Simplify)];
        SortedSet<string> found = new(StringComparer.Ordinal);
        HashSet<Type> visited = [];
        Visit("item", value.Type);
        return found;

        void Visit(string name, Type type)
        {
            type = Nullable.GetUnderlyingType(type) ?? type;
            if (type.IsEnum || type == typeof(DateTime))
            {
                found.Add($"{name}: {IndexKeys.Describe(type)}");
            }
            else if (Type.GetTypeCode(type) == TypeCode.Object && visited.Add(type)
                && value.Options.TryGetTypeInfo(type, out JsonTypeInfo? contract))
            {
                if (contract.ElementType is { } element)
                {
                    Visit(name, element);
                }

                foreach (JsonPropertyInfo member in contract.Properties.Where(IsNamed))
                {
                    Visit(member.Name, member.PropertyType);
                }
            }
        }

        bool IsNamed(JsonPropertyInfo member) => words.Contains(Simplify(member.Name))
            || (member.AttributeProvider is MemberInfo declared && words.Contains(Simplify(declared.Name)));
    }

    /// <summary>What the naming policies of JSON leave of a name.</summary>
    private static string Simplify(string name) => name.Replace("_", "").Replace("-", "").ToUpperInvariant();
}
