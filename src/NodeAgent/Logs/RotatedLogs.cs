namespace Keelson.NodeAgent.Logs;

/// <summary>The files that rotation has made of a container's log: its name, a dot, and a time.</summary>
/// <param name="path">The path of the current file.</param>
internal sealed class RotatedLogs(string path)
{
    private const string Format = "yyyyMMdd-HHmmssfff";

    /// <summary>The oldest first. Files with other endings are somebody's copies.</summary>
    public string[] List() =>
    [
        .. Directory.GetFiles(Path.GetDirectoryName(path)!, Path.GetFileName(path) + ".*")
            .Where(file => TimeOf(file) is not null).Order(StringComparer.Ordinal),
    ];

    /// <summary>The name sorts last even if the clock has been set back, since the first names are deleted.</summary>
    public string NameNext(DateTimeOffset now)
    {
        DateTime time = now.UtcDateTime;
        if (List() is [.., var last] && TimeOf(last)!.Value.AddMilliseconds(1) is var earliest && time < earliest)
        {
            time = earliest;
        }

        return $"{path}.{time.ToString(Format, CultureInfo.InvariantCulture)}";
    }

    private DateTime? TimeOf(string file)
    {
        string ending = Path.GetFileName(file)[Path.GetFileName(path).Length..].TrimStart('.');
        return DateTime.TryParseExact(ending, Format, CultureInfo.InvariantCulture, default, out DateTime time)
            ? time
            : null;
    }
}
