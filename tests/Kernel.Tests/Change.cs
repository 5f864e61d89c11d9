namespace Keelson.Kernel.Tests;

/// <summary>A put or a deletion, with the revision that the store gave it.</summary>
/// <param name="Value">In Base64; null for a deletion.</param>
internal sealed record Change(long Revision, string Key, string? Value);
