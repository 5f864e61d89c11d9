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

    /// <summary>The size of the response, or why there will be none.</summary>
    StoreError Measure(StoreEngine engine, out ResponseSize size);

    /// <summary>Writes the response without its header.</summary>
    StoreError Read(StoreEngine engine, ProtoBuffer body, out Revision current);
}
