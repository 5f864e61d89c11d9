using Keelson.Base.Identity;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Logging;

/// <summary>What the server logs about who its member is. See <see cref="LogMessages"/>.</summary>
internal static partial class StartLogMessages
{
    [LoggerMessage(160, LogLevel.Information, "decided who this member is")]
    public static partial void Decided(this ILogger logger, string startCase, string origin);

    [LoggerMessage(161, LogLevel.Warning, "this member cannot keep its former identity")]
    public static partial void Reconsiders(this ILogger logger, string startCase, string reason);

    [LoggerMessage(162, LogLevel.Error, "this member refuses to join its cluster")]
    public static partial void StaysOut(this ILogger logger, string startCase, string reason);

    /// <summary>Bitnami's libetcd.sh waits for etcd's error in the log before it lets a stale member rejoin.</summary>
    [LoggerMessage(167, LogLevel.Warning, "this member's cluster has been replaced by a restored cluster")]
    public static partial void Superseded(this ILogger logger, string error = "cluster ID mismatch");

    [LoggerMessage(
        251,
        LogLevel.Warning,
        "ignored --force-new-cluster, because the previous start has already used it. Remove the flag. To force a new "
        + "cluster again, delete the named file and restart")]
    public static partial void IgnoredForce(this ILogger logger, string file);

    [LoggerMessage(
        252,
        LogLevel.Warning,
        "ignored --force-new-cluster, because the cluster that an earlier forced start has begun still works. Remove "
        + "the flag. To force another cluster, stop the other members, delete the file `forced`, and restart this one")]
    public static partial void IgnoredForceBesideMembers(this ILogger logger);

    [LoggerMessage(163, LogLevel.Error, "this member has no leader, and members with another log have one")]
    public static partial void MayBeStale(this ILogger logger, string reason);

    [LoggerMessage(164, LogLevel.Error, "kept this member's former data, which may have writes that the cluster lacks")]
    public static partial void KeptWrites(this ILogger logger, string folder, string cause);

    [LoggerMessage(165, LogLevel.Error, "the leader's log contradicts entries that this member has committed")]
    public static partial void Contradicted(this ILogger logger, string remotePeerId);

    [LoggerMessage(250, LogLevel.Error, $"rejected a peer that {OldestRelease.Refusal}")]
    public static partial void RejectedRelease(this ILogger logger, string remotePeerId);

    [LoggerMessage(166, LogLevel.Warning, "a peer is of another generation")]
    public static partial void RefusedForGeneration(
        this ILogger logger, string remotePeerId, string remoteGeneration, string localGeneration);

    [LoggerMessage(
        230, LogLevel.Error, "another cluster shares an address with this one, and clients may reach either")]
    public static partial void HasRival(this ILogger logger, string reason);

    [LoggerMessage(127, LogLevel.Warning, "waiting for a healthy majority to replace this member")]
    public static partial void WaitsForReplacement(
        this ILogger logger, string startCase, string cause, string obstacle);

    [LoggerMessage(231, LogLevel.Error, "several clusters list this member, so it joins none of them")]
    public static partial void WaitsForChoice(this ILogger logger, string startCase, string obstacle);

    [LoggerMessage(135, LogLevel.Warning, "this member is new, and waits for the others")]
    public static partial void WaitsToJoin(this ILogger logger, string startCase, string obstacle);
}
