using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Serving;

/// <summary>One read that may have a large response.</summary>
internal interface IWideRead
{
    bool IsTxn { get; }

    /// <summary>
    /// Whether it looks for a single key among many. Every waiter for a lock or an election does, to find the one
    /// before it, and fails if that read is refused (etcd 3.5, client/v3/concurrency/key.go: waitDeletes).
    /// </summary>
    bool ReturnsOneKey => false;

    /// <summary>The size of the response, or why there will be none.</summary>
    StoreError Measure(StoreEngine engine, out ResponseSize size);

    /// <summary>Writes the response without its header.</summary>
    StoreError Read(StoreEngine engine, ProtoBuffer body, out Revision current);
}
