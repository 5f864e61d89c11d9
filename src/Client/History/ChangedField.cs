namespace Keelson.Client.History;

/// <param name="Path">"spec.containers[web].image".</param>
/// <param name="Before">Shortened; null if the field was added.</param>
/// <param name="After">Shortened; null if the field was removed.</param>
internal sealed record ChangedField(string Path, string? Before, string? After);
