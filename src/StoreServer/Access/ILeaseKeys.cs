namespace Keelson.StoreServer.Access;

/// <summary>The keys attached to a lease, which determine who may revoke it.</summary>
internal interface ILeaseKeys
{
    IEnumerable<long> Leases { get; }

    /// <summary>None for an unknown lease.</summary>
    IReadOnlyCollection<byte[]> KeysOf(long lease);
}
