namespace Keelson.StoreServer.KeysV2.Nodes;

/// <summary>Why a request failed, as clients of the v2 API read it (etcd 3.5, v2error/error.go).</summary>
/// <param name="Cause">What the error is about, often a path; may be empty.</param>
/// <param name="Index">The index of the tree; 0 when the tree was not looked at.</param>
internal sealed record KeysError(KeysErrorCode Code, string Cause, long Index = 0)
{
    public string Message => Code switch
    {
        KeysErrorCode.KeyNotFound => "Key not found",
        KeysErrorCode.CompareFailed => "Compare failed",
        KeysErrorCode.NotFile => "Not a file",
        KeysErrorCode.NotDirectory => "Not a directory",
        KeysErrorCode.KeyExists => "Key already exists",
        KeysErrorCode.ReservedPrefix => "The prefix of given key is a keyword in etcd",
        KeysErrorCode.RootIsReadOnly => "Root is read only",
        KeysErrorCode.DirectoryNotEmpty => "Directory not empty",
        KeysErrorCode.Unauthorized => "The request requires user authentication",
        KeysErrorCode.PreviousValueRequired => "PrevValue is Required in POST form",
        KeysErrorCode.InvalidTtl => "The given TTL in POST form is not a number",
        KeysErrorCode.InvalidIndex => "The given index in POST form is not a number",
        KeysErrorCode.InvalidField => "Invalid field",
        KeysErrorCode.InvalidForm => "Invalid POST form",
        KeysErrorCode.ValueOnRefresh => "Value provided on refresh",
        KeysErrorCode.TtlRequiredOnRefresh => "A TTL must be provided on refresh",
        KeysErrorCode.EventIndexCleared => "The event in requested index is outdated and cleared",
        _ => "Raft Internal Error",
    };

    public int HttpStatus => Code switch
    {
        KeysErrorCode.KeyNotFound => 404,
        KeysErrorCode.NotFile or KeysErrorCode.DirectoryNotEmpty => 403,
        KeysErrorCode.Unauthorized => 401,
        KeysErrorCode.CompareFailed or KeysErrorCode.KeyExists => 412,
        KeysErrorCode.RaftInternal => 500,
        _ => 400,
    };
}
