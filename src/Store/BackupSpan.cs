using Keelson.Base.Identity;

namespace Keelson.Store;

/// <summary>A stretch of a continuous backup in which every moment and every revision can be restored.</summary>
/// <param name="Timeline">The backup's subdirectory. Each member and each restored store writes its own.</param>
/// <param name="From">The first moment.</param>
/// <param name="To">The last moment.</param>
/// <param name="FirstRevision">The revision at the first moment.</param>
/// <param name="LastRevision">The revision at the last moment.</param>
public sealed record BackupSpan(
    string Timeline, DateTimeOffset From, DateTimeOffset To, Revision FirstRevision, Revision LastRevision);
