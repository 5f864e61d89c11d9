namespace Keelson.Store.Host.Backups;

/// <summary>The name of the folder into which one data directory is backed up, and nothing else ever is.</summary>
/// <param name="Source">Letters and digits that are equal for the members of one cluster.</param>
/// <param name="Writer">Random digits.</param>
internal sealed record TimelineName(string Source, DateTimeOffset Begun, string Writer)
{
    /// <summary>Null for anybody else's folder.</summary>
    public static TimelineName? Parse(string name) =>
        name.Split('-') is ["timeline", var source, var time, var writer]
        && PieceName.TryParseTime(time, out DateTimeOffset begun) && IsWord(source) && IsWord(writer)
            ? new TimelineName(source, begun, writer)
            : null;

    public static bool IsWord(string text) => text.Length > 0 && text.All(char.IsAsciiLetterOrDigit);

    public override string ToString() => $"timeline-{Source}-{PieceName.Format(Begun)}-{Writer}";
}
