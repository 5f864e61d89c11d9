namespace Keelson.Store.Requests;

/// <summary>The kind of operation in an etcdserverpb.RequestOp: the field number in its oneof.</summary>
internal enum OperationKind
{
    /// <summary>The oneof is not set. etcd returns "key not found".</summary>
    None = 0,
    Range = 1,
    Put = 2,
    DeleteRange = 3,
    Txn = 4,
}
