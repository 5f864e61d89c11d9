using System.Globalization;
using Keelson.Client.Failover;

namespace Keelson.Hosting.Local;

/// <summary>
/// When the cluster began that a node was told to follow, by a restore or by <c>keelson reconnect</c>. The node stays
/// away from earlier ones. It never raises this by itself, since a trial of a backup is a later cluster too.
/// </summary>
internal static class FollowedGeneration
{
    /// <summary>0 if the node was never told.</summary>
    public static long Read(string directory) =>
        HintFile.Generation.Read(directory) is [var text] && GenerationHeader.TryParse(text, out long began)
            ? began
            : 0;

    public static void Write(string directory, long began) =>
        HintFile.Generation.Write(directory, [began.ToString(CultureInfo.InvariantCulture)]);
}
