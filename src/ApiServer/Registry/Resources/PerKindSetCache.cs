namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// A value computed from the served kinds, once for each set of them. Example: the discovery documents.
/// </summary>
internal sealed class PerKindSetCache<T>(Func<ServedKinds, T> derive)
    where T : class
{
    private readonly Lock _deriving = new();
    private volatile Derivation? _latest;

    public T From(ServedKinds kinds)
    {
        if (_latest is { } latest && latest.Kinds == kinds)
        {
            return latest.Value;
        }

        lock (_deriving)
        {
            if (_latest?.Kinds != kinds)
            {
                _latest = new Derivation(kinds, derive(kinds));
            }

            return _latest!.Value;
        }
    }

    private sealed record Derivation(ServedKinds Kinds, T Value);
}
