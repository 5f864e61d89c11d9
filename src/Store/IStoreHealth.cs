namespace Keelson.Store;

/// <summary>What needs a person, although the store takes writes.</summary>
internal interface IStoreHealth
{
    /// <inheritdoc cref="KeyValueStore.Damage"/>
    StoreDamageException? Damage { get; }

    /// <inheritdoc cref="Host.Engine.IStoreMember.Alarm"/>
    string? Alarm { get; }
}
