using Keelson.Base.Identity;

namespace Keelson.Store.Mvcc;

/// <summary>A backup that has been loaded and can still be changed, before it becomes a store.</summary>
internal interface IRestoredState
{
    /// <summary>
    /// Applies a request as the log would, without checking permissions. A refused one has no effect.
    /// </summary>
    void Apply(RequestKind kind, ReadOnlySpan<byte> request);

    /// <inheritdoc cref="SettingsApplier.Read"/>
    IReadOnlyList<(byte[] Name, byte[] Value)> ReadSettings(ReadOnlySpan<byte> prefix);

    IReadOnlyList<LeaseId> ListLeases();

    IReadOnlyCollection<byte[]> KeysOf(LeaseId lease);
}
