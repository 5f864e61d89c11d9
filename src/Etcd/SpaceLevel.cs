namespace Keelson.Etcd;

/// <summary>How much room a store has.</summary>
public enum SpaceLevel
{
    /// <summary>There is room for new data.</summary>
    Available,

    /// <summary>The quota is reached, or no majority of the members has disk space beyond its reserve.</summary>
    Full,

    /// <summary>The headroom for changes to existing data is used up too.</summary>
    Exhausted,
}
