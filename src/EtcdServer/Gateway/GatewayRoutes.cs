using System.Collections.Frozen;

namespace Keelson.EtcdServer.Gateway;

/// <summary>Which path of the gateway stands for which call (etcd 3.5, api/etcdserverpb/gw).</summary>
internal static class GatewayRoutes
{
    private const string Prefix = "/v3/";

    /// <summary>The gateway's path prefix before etcd 3.4.</summary>
    private const string LegacyPrefix = "/v3beta/";

    private static readonly FrozenDictionary<string, string> Methods = new Dictionary<string, string>
    {
        ["kv/range"] = "/etcdserverpb.KV/Range",
        ["kv/put"] = "/etcdserverpb.KV/Put",
        ["kv/deleterange"] = "/etcdserverpb.KV/DeleteRange",
        ["kv/txn"] = "/etcdserverpb.KV/Txn",
        ["kv/compaction"] = "/etcdserverpb.KV/Compact",
        ["watch"] = "/etcdserverpb.Watch/Watch",
        ["lease/grant"] = "/etcdserverpb.Lease/LeaseGrant",
        ["lease/revoke"] = "/etcdserverpb.Lease/LeaseRevoke",
        ["kv/lease/revoke"] = "/etcdserverpb.Lease/LeaseRevoke",
        ["lease/keepalive"] = "/etcdserverpb.Lease/LeaseKeepAlive",
        ["lease/timetolive"] = "/etcdserverpb.Lease/LeaseTimeToLive",
        ["kv/lease/timetolive"] = "/etcdserverpb.Lease/LeaseTimeToLive",
        ["lease/leases"] = "/etcdserverpb.Lease/LeaseLeases",
        ["kv/lease/leases"] = "/etcdserverpb.Lease/LeaseLeases",
        ["cluster/member/add"] = "/etcdserverpb.Cluster/MemberAdd",
        ["cluster/member/remove"] = "/etcdserverpb.Cluster/MemberRemove",
        ["cluster/member/update"] = "/etcdserverpb.Cluster/MemberUpdate",
        ["cluster/member/list"] = "/etcdserverpb.Cluster/MemberList",
        ["cluster/member/promote"] = "/etcdserverpb.Cluster/MemberPromote",
        ["maintenance/alarm"] = "/etcdserverpb.Maintenance/Alarm",
        ["maintenance/status"] = "/etcdserverpb.Maintenance/Status",
        ["maintenance/defragment"] = "/etcdserverpb.Maintenance/Defragment",
        ["maintenance/hash"] = "/etcdserverpb.Maintenance/Hash",
        ["maintenance/hashkv"] = "/etcdserverpb.Maintenance/HashKV",
        ["maintenance/snapshot"] = "/etcdserverpb.Maintenance/Snapshot",
        ["maintenance/transfer-leadership"] = "/etcdserverpb.Maintenance/MoveLeader",
        ["maintenance/downgrade"] = "/etcdserverpb.Maintenance/Downgrade",
        ["auth/enable"] = "/etcdserverpb.Auth/AuthEnable",
        ["auth/disable"] = "/etcdserverpb.Auth/AuthDisable",
        ["auth/status"] = "/etcdserverpb.Auth/AuthStatus",
        ["auth/authenticate"] = "/etcdserverpb.Auth/Authenticate",
        ["auth/user/add"] = "/etcdserverpb.Auth/UserAdd",
        ["auth/user/get"] = "/etcdserverpb.Auth/UserGet",
        ["auth/user/list"] = "/etcdserverpb.Auth/UserList",
        ["auth/user/delete"] = "/etcdserverpb.Auth/UserDelete",
        ["auth/user/changepw"] = "/etcdserverpb.Auth/UserChangePassword",
        ["auth/user/grant"] = "/etcdserverpb.Auth/UserGrantRole",
        ["auth/user/revoke"] = "/etcdserverpb.Auth/UserRevokeRole",
        ["auth/role/add"] = "/etcdserverpb.Auth/RoleAdd",
        ["auth/role/get"] = "/etcdserverpb.Auth/RoleGet",
        ["auth/role/list"] = "/etcdserverpb.Auth/RoleList",
        ["auth/role/delete"] = "/etcdserverpb.Auth/RoleDelete",
        ["auth/role/grant"] = "/etcdserverpb.Auth/RoleGrantPermission",
        ["auth/role/revoke"] = "/etcdserverpb.Auth/RoleRevokePermission",
        ["election/campaign"] = "/v3electionpb.Election/Campaign",
        ["election/proclaim"] = "/v3electionpb.Election/Proclaim",
        ["election/leader"] = "/v3electionpb.Election/Leader",
        ["election/observe"] = "/v3electionpb.Election/Observe",
        ["election/resign"] = "/v3electionpb.Election/Resign",
        ["lock/lock"] = "/v3lockpb.Lock/Lock",
        ["lock/unlock"] = "/v3lockpb.Lock/Unlock",
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>All methods that have a path.</summary>
    public static IEnumerable<string> All => Methods.Values;

    /// <summary>Whether the path belongs to the gateway, known or not.</summary>
    public static bool IsGateway(string path) =>
        path.StartsWith(Prefix, StringComparison.Ordinal) || path.StartsWith(LegacyPrefix, StringComparison.Ordinal);

    /// <summary>The method for a path of the gateway, such as <c>/etcdserverpb.KV/Range</c>, or null.</summary>
    public static string? MethodOf(string path)
    {
        string prefix = path.StartsWith(Prefix, StringComparison.Ordinal) ? Prefix : LegacyPrefix;
        return Methods.GetValueOrDefault(path[prefix.Length..]);
    }
}
