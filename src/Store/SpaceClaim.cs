namespace Keelson.Store;

/// <summary>The answer of a <see cref="SpaceGuard"/>. Dispose of it when the write has ended.</summary>
/// <param name="guard">Null if nothing is counted.</param>
/// <param name="shortage">Null if the write may be made.</param>
internal readonly struct SpaceClaim(SpaceGuard? guard, long bytes, string? shortage) : IDisposable
{
    /// <summary>Why the write must not be made, and what to do; null if it may.</summary>
    public string? Shortage => shortage;

    public void Dispose() => guard?.Finish(bytes);
}
