using System.Collections.Frozen;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Rpc;
using Keelson.Store.Requests;

namespace Keelson.StoreServer.Access;

/// <summary>The access rule of every call. A call without one is not served.</summary>
internal static class AccessRules
{
    private const string KeyValues = "/etcdserverpb.KV/";
    private const string Leases = "/etcdserverpb.Lease/";
    private const string Cluster = "/etcdserverpb.Cluster/";
    private const string Maintenance = "/etcdserverpb.Maintenance/";
    private const string Users = "/etcdserverpb.Auth/";

    private static readonly AccessRule Root = new() { Check = static (access, _) => access.AllowRoot() };

    private static readonly AccessRule AnyUser = new() { Check = static (access, _) => access.AllowUsers() };

    private static readonly AccessRule Range = new()
    {
        Check = KeyRules.Range,
        IsCurrent = static request => !IsSerializable(request),
        IsLocal = IsSerializable,
    };

    private static readonly FrozenDictionary<string, AccessRule> Rules = new Dictionary<string, AccessRule>
    {
        [KeyValues + "Range"] = Range,
        [KeyValues + "RangeStream"] = Range with { IsForMessages = true },
        [KeyValues + "Put"] = new() { Check = KeyRules.Put },
        [KeyValues + "DeleteRange"] = new() { Check = KeyRules.DeleteRange },
        [KeyValues + "Txn"] = new() { Check = KeyRules.Txn, IsCurrent = IsCurrentTxn, IsLocal = IsLocalTxn },
        [KeyValues + "Compact"] = Root,
        // A denial is a message in the stream, so the handler authorizes each watch itself.
        [Watch] = AccessRule.Delegated,
        [Leases + "LeaseGrant"] = AnyUser,
        [Leases + "LeaseRevoke"] = new() { Check = KeyRules.LeaseRevoke },
        [LeaseKeepAlive] = new() { Check = KeyRules.LeaseRevoke, IsForMessages = true },
        [Leases + "LeaseTimeToLive"] = new() { Check = KeyRules.LeaseTimeToLive, IsCurrent = static _ => true },
        [Leases + "LeaseLeases"] = new() { Check = KeyRules.LeaseLeases },
        [Cluster + "MemberList"] = AnyUser with { IsLocal = static _ => true },
        [Cluster + "MemberAdd"] = Root,
        [Cluster + "MemberRemove"] = Root,
        [Cluster + "MemberUpdate"] = Root,
        [Cluster + "MemberPromote"] = Root,
        [Maintenance + "Status"] = AnyUser with { IsLocal = static _ => true },
        [Maintenance + "Alarm"] = new() { Check = KeyRules.Alarm },
        [Maintenance + "Defragment"] = Root with { IsLocal = static _ => true },
        [Maintenance + "Hash"] = Root with { IsLocal = static _ => true },
        [Maintenance + "HashKV"] = Root with { IsLocal = static _ => true },
        [Maintenance + "MoveLeader"] = Root,
        [Maintenance + "Downgrade"] = Root,
        [Maintenance + "Snapshot"] = Root with { IsLocal = static _ => true },
        [Users + "AuthStatus"] = Root,
        // A client without a token must be able to get one.
        [Users + "Authenticate"] = AccessRule.Anybody,
        [Users + "AuthEnable"] = Root,
        [Users + "AuthDisable"] = Root,
        [Users + "UserAdd"] = Root,
        [Users + "UserGet"] = new() { Check = GetUser },
        [Users + "UserList"] = Root,
        [Users + "UserDelete"] = Root,
        [Users + "UserChangePassword"] = Root,
        [Users + "UserGrantRole"] = Root,
        [Users + "UserRevokeRole"] = Root,
        [Users + "RoleAdd"] = Root,
        [Users + "RoleGet"] = new() { Check = GetRole },
        [Users + "RoleList"] = Root,
        [Users + "RoleDelete"] = Root,
        [Users + "RoleGrantPermission"] = Root,
        [Users + "RoleRevokePermission"] = Root,
        ["/v3lockpb.Lock/Lock"] = AccessRule.Delegated,
        ["/v3lockpb.Lock/Unlock"] = AccessRule.Delegated,
        ["/v3electionpb.Election/Campaign"] = AccessRule.Delegated,
        ["/v3electionpb.Election/Proclaim"] = AccessRule.Delegated,
        ["/v3electionpb.Election/Leader"] = AccessRule.Delegated,
        ["/v3electionpb.Election/Resign"] = AccessRule.Delegated,
        ["/v3electionpb.Election/Observe"] = AccessRule.Delegated,
    }.ToFrozenDictionary(StringComparer.Ordinal);

    public const string Watch = "/etcdserverpb.Watch/Watch";
    public const string LeaseKeepAlive = Leases + "LeaseKeepAlive";

    /// <summary>For a watch: its keys must be readable, as for a range on this member now.</summary>
    public static AccessRule WatchedKeys { get; } = new() { Check = KeyRules.Range };

    /// <summary>For settings that are changed over HTTP, on one member.</summary>
    public static AccessRule LocalSettings { get; } = Root with { IsLocal = static _ => true };

    /// <summary>All calls that have a rule.</summary>
    public static IEnumerable<string> Paths => Rules.Keys;

    /// <exception cref="InvalidOperationException">The call has no rule.</exception>
    public static AccessRule Of(string path) => Rules.TryGetValue(path, out AccessRule? rule)
        ? rule
        : throw new InvalidOperationException($"{path} has no rule in {nameof(AccessRules)}: who may call it?");

    private static bool IsSerializable(ReadOnlySpan<byte> request) =>
        RangeRequest.TryParse(request, out RangeRequest range) && range.Serializable;

    private static bool IsCurrentTxn(ReadOnlySpan<byte> request) => IsRead(request) && !IsLocalTxn(request);

    private static bool IsLocalTxn(ReadOnlySpan<byte> request) =>
        IsRead(request) && RequestValidator.IsSerializable(new Store.Requests.TxnRequest(request));

    private static bool IsRead(ReadOnlySpan<byte> request) =>
        RequestValidator.IsReadOnly(new Store.Requests.TxnRequest(request));

    /// <summary>Users may see their own roles.</summary>
    private static RpcStatus GetUser(AccessChecker access, ReadOnlySpan<byte> request)
    {
        RpcStatus status = access.AllowRoot();
        return !status.IsOK && access.Caller.Revision > 0
            && ReadName(request) == access.Caller.User
            ? RpcStatus.OK
            : status;
    }

    /// <summary>Users may see the permissions of their own roles.</summary>
    private static RpcStatus GetRole(AccessChecker access, ReadOnlySpan<byte> request)
    {
        RpcStatus status = access.AllowRoot();
        return !status.IsOK
            && access.State.FindUser(access.Caller.User)?.Roles.Contains(ReadName(request)) == true
            ? RpcStatus.OK
            : status;
    }

    /// <summary>Both requests have the name in field 1.</summary>
    private static string ReadName(ReadOnlySpan<byte> request)
    {
        string name = "";
        var reader = new ProtoReader(request);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                name = Encoding.UTF8.GetString(reader.ReadBytes());
            }
            else
            {
                reader.Skip();
            }
        }

        return name;
    }
}
