using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// Finds the stored element that each written element of a list stems from. A position proves nothing, since elements
/// are inserted, removed and sorted. Where the content leaves a doubt, an element has no match.
/// </summary>
internal static class ElementMatching
{
    /// <summary>Limits the time that is spent on comparing each changed element with each other.</summary>
    private const long PairsMax = 1_000_000;

    /// <returns>For each written element, its stored element or an undefined one.</returns>
    public static JsonElement[] Match(JsonElement[] stored, JsonElement[] written, KnownMembers known)
    {
        var matches = new JsonElement[written.Length];
        var isTaken = new bool[stored.Length];
        void MatchBy(Func<JsonElement, KnownMembers, string?> keyOf, Func<int[], int[], bool> isCertain)
        {
            ILookup<string?, int> PlacesIn(JsonElement[] list) =>
                Enumerable.Range(0, list.Length).ToLookup(at => keyOf(list[at], known));

            ILookup<string?, int> sources = PlacesIn(stored);
            foreach (IGrouping<string?, int> group in PlacesIn(written))
            {
                (int[] from, int[] to) = ([.. sources[group.Key]], [.. group]);
                int pairs = group.Key is not null && isCertain(from, to) ? Math.Min(from.Length, to.Length) : 0;
                for (int at = 0; at < pairs; at++)
                {
                    if (!isTaken[from[at]] && matches[to[at]].ValueKind == JsonValueKind.Undefined)
                    {
                        (matches[to[at]], isTaken[from[at]]) = (stored[from[at]], true);
                    }
                }
            }
        }

        static bool IsUnique(int[] from, int[] to) => from.Length == 1 && to.Length == 1;

        MatchBy(IdOf, IsUnique);

        // If one of several equal elements is gone, it matters which, unless their unknown members are equal too.
        MatchBy(
            ContentOf,
            (from, to) => from.Length <= to.Length
                || Array.TrueForAll(from, at => JsonElement.DeepEquals(stored[at], stored[from[0]])));
        MatchBy(NamesOf, IsUnique);
        MatchSimilar(stored, written, known, matches, isTaken);
        return matches;
    }

    /// <summary>Whether one entity has replaced another.</summary>
    public static bool HaveOtherIds(JsonElement stored, JsonElement written, KnownMembers? known) =>
        known is not null && IdOf(stored, known) is { } one && IdOf(written, known) is { } other && one != other;

    /// <summary>Pairs remaining elements that have more in common with each other than with any third.</summary>
    private static void MatchSimilar(
        JsonElement[] stored, JsonElement[] written, KnownMembers known, JsonElement[] matches, bool[] isTaken)
    {
        int[] from = [.. Enumerable.Range(0, stored.Length).Where(at => !isTaken[at])];
        int[] to = [.. Enumerable.Range(0, written.Length).Where(at => matches[at].ValueKind == default)];
        if ((long)from.Length * to.Length is 0 or > PairsMax)
        {
            return;
        }

        Traits[] before = Array.ConvertAll(from, at => TraitsOf(stored[at], known));
        Traits[] after = Array.ConvertAll(to, at => TraitsOf(written[at], known));
        for (int at = 0; at < after.Length; at++)
        {
            if (Closest(after[at], before) is >= 0 and var source && Closest(before[source], after) == at)
            {
                matches[to[at]] = stored[from[source]];
            }
        }
    }

    /// <summary>The place of the only candidate that shares the most members with an element, or -1.</summary>
    private static int Closest(Traits element, Traits[] candidates)
    {
        (int closest, int most) = (-1, 0);
        for (int at = 0; at < candidates.Length; at++)
        {
            int shared = element.SharedWith(candidates[at]);
            if (shared >= most)
            {
                (closest, most) = (shared > most ? at : -1, shared);
            }
        }

        return closest;
    }

    private static Traits TraitsOf(JsonElement value, KnownMembers declared)
    {
        KnownMembers known = declared.For(value);
        (int, string, bool)[] members =
        [
            .. MembersOf(value, known)
                .Where(each => !known.IsComputed(each.Key))
                .Select(each => (each.Key, ContentOf(each.Value, known.At(each.Key)), IsName(each, known))),
        ];
        return new Traits(members.Length == 0 ? "" : TypeOf(value, declared), IdOf(value, declared), members);
    }

    private static bool IsName(KeyValuePair<int, JsonElement> member, KnownMembers known) =>
        member.Value.ValueKind == JsonValueKind.String
        || member.Key == known.IdPlace
        || known.IsReferenceToAnother(member.Key);

    private static string? IdOf(JsonElement value, KnownMembers declared)
    {
        KnownMembers known = declared.For(value);
        return MembersOf(value, known).TryGetValue(known.IdPlace, out JsonElement id)
            ? ContentOf(id, known.At(known.IdPlace))
            : null;
    }

    /// <summary>
    /// The texts and the references to other entities, if the object begins with one. They say what an element is
    /// about, such as the product of an order's line, while its numbers and flags change.
    /// </summary>
    private static string? NamesOf(JsonElement value, KnownMembers declared)
    {
        KnownMembers known = declared.For(value);
        KeyValuePair<int, JsonElement>[] names = [.. MembersOf(value, known).Where(each => IsName(each, known))];
        return names is [{ Key: 0 }, ..] ? TypeOf(value, declared) + Join(names, known) : null;
    }

    /// <summary>A text that is equal for two values if all that the contract knows of them is equal.</summary>
    private static string ContentOf(JsonElement value, KnownMembers? known)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when known is { Kind: JsonTypeInfoKind.Object }:
                return TypeOf(value, known) + Join(MembersOf(value, known.For(value)), known.For(value));
            case JsonValueKind.Object:
                KnownMembers? values = known is { Kind: JsonTypeInfoKind.Enumerable } ? known : known?.Elements;
                IEnumerable<string> entries = value.EnumerateObject()
                    .Where(entry => entry.Name != "$id" || known is not { HasReferences: true })
                    .Select(entry => $"{entry.Name.Length}'{entry.Name}{ContentOf(entry.Value, values)}");
                return $"{{{string.Join(',', entries.Order(StringComparer.Ordinal))}}}";
            case JsonValueKind.Array:
                return $"[{string.Join(',', value.EnumerateArray().Select(each => ContentOf(each, known?.Elements)))}]";
            case JsonValueKind.String:
                string text = value.GetString()!;
                return $"{text.Length}'{text}";
            default:
                return value.GetRawText();
        }
    }

    private static string TypeOf(JsonElement value, KnownMembers declared) =>
        value.TryGetProperty(declared.Discriminator, out JsonElement name) ? name.ToString() : "";

    private static string Join(IEnumerable<KeyValuePair<int, JsonElement>> members, KnownMembers known) =>
        $"{{{string.Join(',', members.Select(each => $"{each.Key}:{ContentOf(each.Value, known.At(each.Key))}"))}}}";

    /// <summary>The known members by their places. Null counts as absent, since a writer may omit it.</summary>
    private static SortedList<int, JsonElement> MembersOf(JsonElement value, KnownMembers known)
    {
        var members = new SortedList<int, JsonElement>();
        if (value.ValueKind == JsonValueKind.Object)
        {
            foreach (JsonProperty member in value.EnumerateObject())
            {
                if (known.PlaceOf(member.Name) is >= 0 and var place && member.Value.ValueKind != JsonValueKind.Null)
                {
                    members[place] = member.Value;
                }
            }
        }

        return members;
    }

    /// <summary>What an element is compared by. The members are in the order of their places.</summary>
    private sealed record Traits(string Type, string? Id, (int Place, string Content, bool IsName)[] Members)
    {
        /// <summary>
        /// The number of equal members, or zero if they are fewer than half. Elements with texts or references must
        /// share one of those, since another product with the same count is another line.
        /// </summary>
        public int SharedWith(Traits other)
        {
            if (Type != other.Type || Id != other.Id)
            {
                return 0;
            }

            (int shared, int at, bool hasName, bool sharesName) = (0, 0, false, false);
            foreach ((int place, string content, bool isName) in Members)
            {
                while (at < other.Members.Length && other.Members[at].Place < place)
                {
                    at++;
                }

                hasName |= isName;
                if (at < other.Members.Length && other.Members[at] == (place, content, isName))
                {
                    shared++;
                    sharesName |= isName;
                }
            }

            return hasName == sharesName && 2 * shared >= Math.Max(Members.Length, other.Members.Length) ? shared : 0;
        }
    }
}
