using System.Text.Json;

namespace Keelson.Store.Collections.Json;

/// <summary>What a program knows of a stored or a written object, in a form that can be compared.</summary>
internal sealed class ObjectContents
{
    /// <param name="read">The object at that place, as the program writes it.</param>
    public ObjectContents(JsonPlace place, JsonElement read, KnownMembers declared)
    {
        KnownMembers known = declared.For(read);
        Place = place;
        Members = UnknownMemberMerge.UnlessGarbage(() => ElementMatching.ContentsOfMembers(read, known)) ?? [];
        Id = Members.ElementAtOrDefault(known.IdPlace);
    }

    public JsonPlace Place { get; }

    public string? Id { get; }

    public string?[] Members { get; }

    /// <summary>The key of all members together.</summary>
    public Key Whole => new(Id, Member: -1, string.Join(',', Members));

    /// <summary>A key for each member that has a value.</summary>
    public IEnumerable<Key> Parts => Members.Index()
        .Where(static each => each.Item is not null)
        .Select(each => new Key(Id, each.Index, each.Item!));

    /// <summary>Whether it agrees with an object in most of its values, and more than with the usual one.</summary>
    public bool IsMoreLike(ObjectContents other, ObjectContents usual)
    {
        int shared = Members.Zip(other.Members).Count(static each => each.First?.Equals(each.Second) == true);
        int differences = CountDifferences(other);
        return (differences == 0 || differences < shared) && differences < CountDifferences(usual);
    }

    private int CountDifferences(ObjectContents other) =>
        Members.Zip(other.Members).Count(static each => each.First != each.Second);

    /// <summary>Objects with different identifiers share no key.</summary>
    public readonly record struct Key(string? Id, int Member, string Content);
}
