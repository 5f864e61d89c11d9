namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>A place among the names that <see cref="PastNames"/> lists.</summary>
/// <param name="Start">The revision at which the first page was read.</param>
/// <param name="IsInRecords">The objects that exist have all been listed.</param>
/// <param name="Name">Empty before the resource's first object.</param>
internal sealed record PastPosition(Revision Start, string Resource, bool IsInRecords = false, string Name = "")
{
    private const string Records = "records";

    /// <summary>Null if the text is not from <see cref="ToString"/>.</summary>
    public static PastPosition? Parse(string text) =>
        text.Split('/', 4) is [var start, var resource, var part, var name]
        && long.TryParse(start, NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
            ? new PastPosition(new Revision(revision), resource, part == Records, name)
            : null;

    public override string ToString() => $"{Start}/{Resource}/{(IsInRecords ? Records : "")}/{Name}";
}
