using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Rpc;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Access;

namespace Keelson.EtcdServer.Takeover;

/// <summary>
/// Applies requests of etcd's log (InternalRaftRequest). etcd logs a request before it authorizes it, so those that it
/// refused are there too, and are refused again (etcd 3.6, etcdserver/apply/apply_auth.go).
/// </summary>
internal sealed class EtcdReplay(IRestoredState state) : ILeaseKeys
{
    public const int Alarm = 10;

    private const int Put = 4;
    private const int DeleteRange = 5;
    private const int Txn = 6;
    private const int Compaction = 7;
    private const int LeaseGrant = 8;
    private const int LeaseRevoke = 9;
    private const int Header = 100;

    /// <summary>The TTL to which etcd, with its default timers, raises shorter leases when it applies them.</summary>
    private const long LeaseSecondsMin = 2;

    private AccessState _users = ReadUsers(state);

    public IEnumerable<long> Leases => state.ListLeases().Select(static id => id.Value);

    public IReadOnlyCollection<byte[]> KeysOf(long lease) => state.KeysOf(new LeaseId(lease));

    public void Apply(ReadOnlySpan<byte> entry)
    {
        // Requests of the v2 API have a method here, and other fields under the same numbers.
        if (!ProtoField.Bytes(entry, 2).IsEmpty)
        {
            return;
        }

        ReadOnlySpan<byte> header = ProtoField.Bytes(entry, Header);
        var caller = new Caller(
            Encoding.UTF8.GetString(ProtoField.Bytes(header, 2)), (long)ProtoField.Number(header, 3));
        var reader = new ProtoReader(entry);
        while (reader.Next())
        {
            if (reader.WireType != WireType.Length)
            {
                reader.Skip();
                continue;
            }

            ReadOnlySpan<byte> request = reader.ReadBytes();
            if (!_users.IsEnabled || Authorize(new AccessChecker(_users, caller, this), reader.Field, request).IsOK)
            {
                Apply(reader.Field, request);
            }
        }
    }

    private static AccessState ReadUsers(IRestoredState state) => new(0, state.ReadSettings(AuthSettings.Prefix));

    private static RpcStatus Authorize(AccessChecker access, int field, ReadOnlySpan<byte> request) => field switch
    {
        Put => KeyRules.Put(access, request),
        DeleteRange => KeyRules.DeleteRange(access, request),
        Txn => KeyRules.Txn(access, request),
        LeaseRevoke => access.AllowLease((long)ProtoField.Number(request, 1), writes: true),
        >= EtcdUserChanges.FirstField => access.AllowRoot(),
        _ => RpcStatus.OK,
    };

    private void Apply(int field, ReadOnlySpan<byte> request)
    {
        switch (field)
        {
            case Put: state.Apply(RequestKind.Put, request); break;
            case DeleteRange: state.Apply(RequestKind.DeleteRange, request); break;
            case Txn: state.Apply(RequestKind.Txn, request); break;
            case Compaction: state.Apply(RequestKind.Compact, request); break;
            case LeaseGrant: Grant(request); break;
            case LeaseRevoke: state.Apply(RequestKind.LeaseRevoke, request); break;
            case Alarm: state.Apply(RequestKind.Alarm, request); break;
            default: ChangeUsers(field, request); break;
        }
    }

    private void Grant(ReadOnlySpan<byte> request)
    {
        if (LeaseRequest.TryParseGrant(request, out LeaseRequest grant)
            && grant is { Id: not 0, TtlSeconds: <= RequestLimits.LeaseTtlSecondsMax })
        {
            var raised = new ProtoBuffer();
            RequestEncoder.LeaseGrant(raised, grant.Id, Math.Max(grant.TtlSeconds, LeaseSecondsMin));
            state.Apply(RequestKind.LeaseGrant, raised.Written);
            raised.Release();
        }
    }

    private void ChangeUsers(int field, ReadOnlySpan<byte> request)
    {
        if (EtcdUserChanges.Compute(_users, field, request) is { IsOK: true, Value: { IsEmpty: false } change })
        {
            state.Apply(RequestKind.Conditional, change.Encode(_users));
            _users = ReadUsers(state);
        }
    }
}
