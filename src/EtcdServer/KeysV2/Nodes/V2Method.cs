namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>The HTTP methods of /v2/keys.</summary>
internal enum V2Method
{
    Get,

    /// <summary>Like Get, without the body.</summary>
    Head,

    Put,
    Post,
    Delete,
}
