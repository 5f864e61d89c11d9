namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// The kinds that are served now: one immutable set, replaced as a whole while requests go on. Documents, caches and
/// metrics are computed from the set that a request took, so no response mixes old and new.
/// </summary>
internal sealed class KindCatalog(ServedKinds first)
{
    private readonly Lock _publishing = new();
    private ServedKinds _current = first;

    /// <summary>Raised with the new set after kinds were removed, when new requests can no longer reach them.</summary>
    public event Action<ServedKinds>? Withdrawn;

    public ServedKinds Current => Volatile.Read(ref _current);

    /// <summary>Replaces the set; requests that begin later use the new one.</summary>
    public void Change(Func<ServedKinds, ServedKinds> change)
    {
        lock (_publishing)
        {
            ServedKinds before = _current;
            ServedKinds next = change(before);
            Volatile.Write(ref _current, next);
            ServedKind[] withdrawn = [.. before.All.Except(next.All)];
            Array.ForEach(withdrawn, static kind => kind.Withdraw());
            if (withdrawn.Length > 0)
            {
                Withdrawn?.Invoke(next);
            }
        }
    }
}
