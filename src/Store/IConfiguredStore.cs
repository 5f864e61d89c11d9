namespace Keelson.Store;

/// <summary>A store in this process, of which the configuration can be checked.</summary>
internal interface IConfiguredStore
{
    /// <summary>What it was opened with.</summary>
    StoreOptions Options { get; }

    /// <summary>Empty for a store in memory.</summary>
    string Directory { get; }
}
