using System.Text.Json.Nodes;
using Keelson.Base.Identity;
using Keelson.Store;

namespace Keelson.Workshop;

/// <summary>An item as the model sees it, however it is stored. The second edition has this type.</summary>
/// <param name="Number">Unique where it is not null.</param>
/// <param name="Note">The first edition does not know it.</param>
internal sealed record Part(string Group, int Rank, int? Number, string Tags, Stamp Stamp, string? Note)
{
    public string[] ListTags() => Tags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>Says which write has made a value, so that the history alone shows whether it was allowed.</summary>
/// <param name="Id">No other write has it.</param>
/// <param name="Edition">That of its program.</param>
/// <param name="Began">The store's revision before the call.</param>
/// <param name="Parent">The id of the value that it must replace; empty for none, and null for any.</param>
internal sealed record Stamp(string Id, Edition Edition, long Began, string? Parent = null);

internal enum Edition
{
    /// <summary>Like the first, without any index.</summary>
    Plain,

    First,

    /// <summary>Has a further member, and other selectors for two indexes.</summary>
    Second,

    /// <summary>Stores version 2, in which one member has another name and one has other values.</summary>
    Third,
}

internal sealed record FirstPart(string Group, int Rank, int? Number, string Tags, Stamp Stamp)
{
    public string[] ListTags() => Tags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}

internal sealed record ThirdPart(string Family, int Rank, int? Number, string Tags, Stamp Stamp, string? Note)
{
    /// <summary>Version 2 adds this to the rank, so a migration that runs twice or never shows.</summary>
    public const int RankOffset = 100;

    public string[] ListTags() => Tags.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}

internal sealed record StoredPart(string Name, Part Value, int Version, Revision Modified, LeaseId Lease)
{
    /// <summary>Follows docs/formats/index.md, and uses nothing of the collections.</summary>
    public static StoredPart Read(string name, KeyValue stored)
    {
        JsonNode json = JsonNode.Parse(stored.Value.Span)!;
        (int version, json) = json is JsonArray envelope ? ((int)envelope[1]!, envelope[2]!) : (1, json);
        JsonNode stamp = json["Stamp"]!;
        var edition = Enum.Parse<Edition>((string)stamp["Edition"]!);
        var value = new Part(
            (string)json[version == 1 ? "Group" : "Family"]!,
            (int)json["Rank"]! - (version == 1 ? 0 : ThirdPart.RankOffset),
            (int?)json["Number"],
            (string)json["Tags"]!,
            new((string)stamp["Id"]!, edition, (long)stamp["Began"]!, (string?)stamp["Parent"]),
            (string?)json["Note"]);
        return new StoredPart(name, value, version, stored.ModRevision, stored.Lease);
    }
}
