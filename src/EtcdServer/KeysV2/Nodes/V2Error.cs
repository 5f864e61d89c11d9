namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>Why a request failed, as clients of the v2 API read it (etcd 3.5, v2error/error.go).</summary>
/// <param name="Cause">What the error is about, often a path; may be empty.</param>
/// <param name="Index">The index of the tree; 0 when the tree was not looked at.</param>
internal sealed record V2Error(V2ErrorCode Code, string Cause, long Index = 0)
{
    public string Message => Code switch
    {
        V2ErrorCode.KeyNotFound => "Key not found",
        V2ErrorCode.CompareFailed => "Compare failed",
        V2ErrorCode.NotFile => "Not a file",
        V2ErrorCode.NotDirectory => "Not a directory",
        V2ErrorCode.KeyExists => "Key already exists",
        V2ErrorCode.ReservedPrefix => "The prefix of given key is a keyword in etcd",
        V2ErrorCode.RootIsReadOnly => "Root is read only",
        V2ErrorCode.DirectoryNotEmpty => "Directory not empty",
        V2ErrorCode.Unauthorized => "The request requires user authentication",
        V2ErrorCode.PreviousValueRequired => "PrevValue is Required in POST form",
        V2ErrorCode.InvalidTtl => "The given TTL in POST form is not a number",
        V2ErrorCode.InvalidIndex => "The given index in POST form is not a number",
        V2ErrorCode.InvalidField => "Invalid field",
        V2ErrorCode.InvalidForm => "Invalid POST form",
        V2ErrorCode.ValueOnRefresh => "Value provided on refresh",
        V2ErrorCode.TtlRequiredOnRefresh => "A TTL must be provided on refresh",
        V2ErrorCode.EventIndexCleared => "The event in requested index is outdated and cleared",
        _ => "Raft Internal Error",
    };

    public int HttpStatus => Code switch
    {
        V2ErrorCode.KeyNotFound => 404,
        V2ErrorCode.NotFile or V2ErrorCode.DirectoryNotEmpty => 403,
        V2ErrorCode.Unauthorized => 401,
        V2ErrorCode.CompareFailed or V2ErrorCode.KeyExists => 412,
        V2ErrorCode.RaftInternal => 500,
        _ => 400,
    };
}
