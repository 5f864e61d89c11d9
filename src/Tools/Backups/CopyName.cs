using System.Globalization;
using System.Text.RegularExpressions;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;

namespace Keelson.Tools.Backups;

/// <summary>
/// The name of a backup's copy in S3. It has the cluster and the revision, so that a listing shows whose copies there
/// are and in which order, and two clusters never write the same object.
/// </summary>
/// <param name="Head">Null for the names of earlier versions, which end after the time.</param>
internal sealed partial record CopyName(string Master, DateTimeOffset Time, BackupHead? Head)
{
    public const string Suffix = ".enc";

    private const string TimeFormat = BackupFolder.TimeFormat;

    /// <summary>Null if no master would have written it.</summary>
    public static CopyName? Parse(string name)
    {
        GroupCollection parts = Pattern().Match(name).Groups;
        if (!DateTimeOffset.TryParseExact(
            parts["time"].Value,
            TimeFormat,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out DateTimeOffset time))
        {
            return null;
        }

        BackupHead? head = null;
        if (parts["cluster"].Success)
        {
            head = new BackupHead(
                new ClusterIdentity(Guid.Parse(parts["cluster"].Value), Authority: null),
                long.Parse(parts["revision"].Value, CultureInfo.InvariantCulture));
        }

        return new CopyName(parts["master"].Value, time, head);
    }

    public override string ToString()
    {
        string state = Head?.Cluster.Id is { } cluster ? $"-{cluster:N}-{Head.Revision}" : "";
        return $"{Master}-{Time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture)}{state}.tar{Suffix}";
    }

    [GeneratedRegex(
        @"^(?<master>[^/]+)-(?<time>[0-9]{8}T[0-9]{6}Z)(-(?<cluster>[0-9a-f]{32})-(?<revision>0|[1-9][0-9]{0,17}))?"
        + @"\.tar\.enc\z")]
    private static partial Regex Pattern();
}
