using System.Globalization;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Backups;

/// <summary>
/// The revisions that a restore has jumped over. Backups among them have writes that the cluster lacks. The record is a
/// key in the store, so that every master knows, also a rebuilt one.
/// </summary>
/// <param name="After">The revision of the backup that was restored.</param>
/// <param name="Before">The restored cluster began at this revision or a later one.</param>
internal sealed record SkippedRevisions(long After, long Before)
{
    public const string Prefix = "/registry/restoredrevisions/";

    public string Key => $"{Prefix}{After}-{Before}";

    /// <summary>Null for anybody else's key under the prefix.</summary>
    public static SkippedRevisions? Parse(string key) => key[Prefix.Length..].Split('-') is [var first, var second]
        && long.TryParse(first, CultureInfo.InvariantCulture, out long after)
        && long.TryParse(second, CultureInfo.InvariantCulture, out long before)
            ? new SkippedRevisions(after, before)
            : null;

    public bool Includes(SavedBackup backup) => After < backup.Revision && backup.Revision < Before;
}
