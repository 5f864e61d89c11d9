using Keelson.Store.Host.Engine;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.CatchUp;

/// <summary>A member's current engine; callers must get it again for each request.</summary>
internal interface IMemberEngine
{
    StoreEngine Engine { get; }

    Replica Replica { get; }
}
