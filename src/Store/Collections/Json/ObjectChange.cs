using System.Text.Json;

namespace Keelson.Store.Collections.Json;

/// <summary>
/// A stored object, and the written object that gets its unknown members. An object that is only removed or added has
/// the default as its other place.
/// </summary>
internal sealed class ObjectChange(JsonPlace stored, JsonPlace written, KnownMembers declared)
{
    public Type Type { get; } = declared.For(stored.Exists ? stored.Json : written.Json).Contract.Type;

    public bool IsPair => stored.Exists && written.Exists;

    public bool IsUnchanged => IsPair && Before.Members.SequenceEqual(After.Members);

    public ObjectContents Before => field ??= ReadStored();

    public ObjectContents After => field ??= new(written, written.Json, declared);

    /// <summary>A text that is equal for two objects if it does not matter whose unknown members are kept.</summary>
    public string Unknown => field ??= Join(UnknownMembers);

    private List<(string Name, string Text)> UnknownMembers =>
        field ??= UnknownMemberMerge.UnlessGarbage(() => ListUnknown(stored, declared)) ?? [];

    /// <summary>The name of an unknown member that the other object lacks, or has with another value.</summary>
    public string? FindUnknownBeyond(ObjectChange other) =>
        UnknownMembers.Except(other.UnknownMembers).FirstOrDefault().Name;

    private static string Join(List<(string Name, string Text)> members) =>
        string.Join(',', members.Select(static each => each.Text).Distinct().Order(StringComparer.Ordinal));

    /// <summary>Includes those of the objects inside it, unless an identifier lets these be followed.</summary>
    private static List<(string Name, string Text)> ListUnknown(JsonPlace value, KnownMembers known)
    {
        List<(string, string)> members =
        [
            .. known.UnknownIn(value.Json)
                .Where(static member => member.Value.ValueKind != JsonValueKind.Null)
                .Select(static member => (member.Name, $"{member}")),
        ];
        foreach ((string name, JsonPlace below, KnownMembers its) in value.Below(known))
        {
            if (ElementMatching.IdOf(below.Json, its) is null && ListUnknown(below, its) is [var first, ..] inner)
            {
                string owner = value.Json.ValueKind == JsonValueKind.Array
                    ? ElementMatching.ContentOf(below.Json, its)
                    : name;
                members.Add((first.Name, $"{owner}({Join(inner)})"));
            }
        }

        return members;
    }

    private ObjectContents ReadStored()
    {
        // Most objects are stored as they are written, and need not be read.
        var contents = new ObjectContents(stored, stored.Json, declared);
        return !stored.Exists || (IsPair && contents.Members.SequenceEqual(After.Members))
            ? contents
            : new(stored, ElementMatching.AsRead(stored.Json, declared), declared);
    }
}
