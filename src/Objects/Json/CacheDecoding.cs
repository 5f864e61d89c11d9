namespace Keelson.Objects.Json;

/// <summary>How objects that go into a cache are decoded.</summary>
/// <param name="SkipsManagedFields">
/// Skips the managedFields of the objects themselves; a template keeps its own.
/// </param>
/// <param name="Shared">Null if each object gets parts of its own.</param>
internal readonly record struct CacheDecoding(bool SkipsManagedFields, SharedValues? Shared);
