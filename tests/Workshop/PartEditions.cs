using Keelson.Store;

namespace Keelson.Workshop;

/// <summary>What each edition of the program declares.</summary>
internal static class PartEditions
{
    /// <param name="store">No other program may use this object.</param>
    public static IPartProgram Start(Edition edition, IKeelsonStore store, PartJournal journal) => edition switch
    {
        Edition.Second => new PartProgram<Part>(DeclareSecond(store), journal),
        Edition.Third => new PartProgram<ThirdPart>(DeclareThird(store), journal),
        _ => new PartProgram<FirstPart>(DeclareFirst(edition, store), journal),
    };

    private static PartShelf<FirstPart> DeclareFirst(Edition edition, IKeelsonStore store)
    {
        StoreCollection<FirstPart> parts = store.GetCollection<FirstPart>(PartHistory.Parts);
        var shelf = new PartShelf<FirstPart>(
            edition,
            store,
            parts,
            static part => new(part.Group, part.Rank, part.Number, part.Tags, part.Stamp),
            static part => new(part.Group, part.Rank, part.Number, part.Tags, part.Stamp, Note: null));
        return edition == Edition.Plain ? shelf : shelf with
        {
            ByGroup = parts.AddIndex("group", static part => (part.Group, part.Rank)),
            ByNumber = parts.AddIndex("number", static part => part.Number, isUnique: true),
            ByTag = parts.AddMultiIndex("tag", static part => part.ListTags()),
        };
    }

    /// <summary>It declares its indexes in another order, so that they get other numbers in an empty catalog.</summary>
    private static PartShelf<Part> DeclareSecond(IKeelsonStore store)
    {
        StoreCollection<Part> parts = store.GetCollection<Part>(PartHistory.Parts);
        return new(Edition.Second, store, parts, static part => part, static part => part)
        {
            ByTag = parts.AddMultiIndex("tag", static part => part.ListTags()),
            ByNumber = parts.AddIndex("number", static part => part.Number + 0, isUnique: true),
            ByGroup = parts.AddIndex("group", static part => (part.Group.ToUpperInvariant(), 0)),
        };
    }

    private static PartShelf<ThirdPart> DeclareThird(IKeelsonStore store)
    {
        const int Offset = ThirdPart.RankOffset;
        StoreCollection<ThirdPart> parts = store.GetCollection<ThirdPart>(PartHistory.Parts).Version(2, static json =>
        {
            json.Rename("Group", "Family");
            json["Rank"] = (int)json["Rank"]! + Offset;
        });
        return new(
            Edition.Third,
            store,
            parts,
            static part => new(part.Group, part.Rank + Offset, part.Number, part.Tags, part.Stamp, part.Note),
            static part => new(part.Family, part.Rank - Offset, part.Number, part.Tags, part.Stamp, part.Note))
        {
            ByGroup = parts.AddIndex("group", static part => (part.Family, part.Rank)),
            ByNumber = parts.AddIndex("number", static part => part.Number, isUnique: true),
            ByTag = parts.AddMultiIndex("tag", static part => part.ListTags()),
        };
    }
}
