namespace Keelson.StoreServer.Repairs;

/// <summary>A line of the <see cref="RepairJournal"/>.</summary>
internal sealed record RepairRecord(DateTimeOffset Time, RepairEvent Event, string Cause)
{
    public static RepairRecord? Parse(string line) => line.Split(' ', 3) is [var when, var what, var cause]
        && DateTimeOffset.TryParse(when, CultureInfo.InvariantCulture, out DateTimeOffset time)
        && Enum.TryParse(what, out RepairEvent parsed)
            ? new RepairRecord(time, parsed, cause)
            : null;

    public override string ToString() => $"{Time.UtcDateTime:s}Z {Event} {Cause.ReplaceLineEndings(" ")}";
}
