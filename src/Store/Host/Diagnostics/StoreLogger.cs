using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Keelson.Store.Host.Diagnostics;

/// <summary>
/// Keeps the types of Microsoft.Extensions.Logging out of the code that every store runs. A program that was built
/// without that library, and was upgraded by replacing only Keelson's files, must never load it.
/// </summary>
internal sealed class StoreLogger(ILogger logger)
{
    /// <param name="factory">An <see cref="ILoggerFactory"/>; null if nobody reads logs.</param>
    public static StoreLogger? Of(object? factory) => factory is null ? null : Create(factory);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Opened(string directory, long revision) => logger.Opened(directory, revision);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Closed(string directory, long revision) => logger.Closed(directory, revision);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Failed(Exception exception, string directory) => logger.Failed(exception, directory);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void NotCompacted(Exception exception, long revision) => logger.NotCompacted(exception, revision);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void NoPrefix(string advice) => logger.NoPrefix(advice);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Damaged(string directory, string damage) => logger.Damaged(directory, damage);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void Rebuilt(string directory, string damage) => logger.Rebuilt(directory, damage);

    public void RebuildLacksRoom(string directory) => logger.RebuildLacksRoom(directory);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void JumpFailed(string directory, StoreError error) => logger.JumpFailed(directory, error);

    [MethodImpl(MethodImplOptions.NoInlining)]
    public void BackupWarns(string directory, string trouble) => logger.BackupWarns(directory, trouble);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static StoreLogger Create(object factory) => new(((ILoggerFactory)factory).CreateLogger(StoreLog.Category));
}
