using Keelson.Base.Identity;
using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>One transaction at the target.</summary>
/// <param name="Changes">May be empty, if only the position moves.</param>
/// <param name="Reached">The source revision that this step completes; null if more of that revision follows.</param>
internal sealed record MirrorStep(IReadOnlyList<TxnOperation> Changes, Revision? Reached);
