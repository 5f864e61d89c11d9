namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>The numbers of the v2 API's errors (etcd 3.5, v2error/error.go).</summary>
internal enum V2ErrorCode
{
    None = 0,
    KeyNotFound = 100,
    CompareFailed = 101,
    NotFile = 102,
    NotDirectory = 104,
    KeyExists = 105,
    ReservedPrefix = 106,
    RootIsReadOnly = 107,
    DirectoryNotEmpty = 108,
    Unauthorized = 110,
    PreviousValueRequired = 201,
    InvalidTtl = 202,
    InvalidIndex = 203,
    InvalidField = 209,
    InvalidForm = 210,
    ValueOnRefresh = 211,
    TtlRequiredOnRefresh = 212,
    RaftInternal = 300,
    EventIndexCleared = 401,
}
