using Keelson.Base.Identity;

namespace Keelson.Store.Indexes.Layout;

/// <summary>How far one build of a program has compared its selector with an index (docs/formats/index.md).</summary>
/// <param name="Through">The comparison holds for the items that have not changed since this revision.</param>
/// <param name="Next">The name of the first item that it has not reached; null if it has reached all.</param>
internal sealed record ComparedBuild(string Build, Revision Through, Bytes? Next = null)
{
    /// <summary>Leaves out what it cannot read, so that such a build compares again.</summary>
    public static ComparedBuild[] Read(KeyValue? stored) =>
        [.. $"{stored?.Value}".Split(' ').Select(Parse).OfType<ComparedBuild>()];

    public static Bytes Encode(IEnumerable<ComparedBuild> builds) => string.Join(' ', builds.Select(Format));

    private static string Format(ComparedBuild each) =>
        $"{each.Build}@{each.Through}{(each.Next is { } next ? $":{Convert.ToHexString(next.Span)}" : "")}";

    private static ComparedBuild? Parse(string text) =>
        text.Split('@', ':') is [var build, var revision, .. var rest]
        && long.TryParse(revision, NumberStyles.None, CultureInfo.InvariantCulture, out long through)
            ? new(build, through, rest is [var next] ? new Bytes(Convert.FromHexString(next)) : default(Bytes?))
            : null;
}
