namespace Keelson.Base.Memory;

/// <summary>
/// A reader's registration with an <see cref="EpochGate"/>: the memory it sees stays valid until the pin is disposed.
/// </summary>
internal ref struct EpochPin
{
    private ref long _slot;

    internal EpochPin(ref long slot, int index)
    {
        _slot = ref slot;
        Index = index;
    }

    /// <summary>Identifies the pin to <see cref="EpochGate.Renew"/>.</summary>
    internal int Index { get; }

    public void Dispose()
    {
        if (!System.Runtime.CompilerServices.Unsafe.IsNullRef(ref _slot))
        {
            Volatile.Write(ref _slot, 0);
            _slot = ref System.Runtime.CompilerServices.Unsafe.NullRef<long>();
        }
    }
}
