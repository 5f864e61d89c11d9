namespace Keelson.Validation.Devices;

/// <summary>A list of limited length whose items have unique keys.</summary>
/// <param name="KeyField">The key's field in an item; null if the item is the key.</param>
internal sealed record KeyedListLimits<T>(int CountMax, Func<T, string> KeyOf, string? KeyField = null);
