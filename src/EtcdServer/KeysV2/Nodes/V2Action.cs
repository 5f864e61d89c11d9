namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>What an event says was done; the values are stored.</summary>
internal enum V2Action
{
    Get = 0,
    Set = 1,
    Create = 2,
    Update = 3,
    CompareAndSwap = 4,
    Delete = 5,
    CompareAndDelete = 6,
    Expire = 7,
}
