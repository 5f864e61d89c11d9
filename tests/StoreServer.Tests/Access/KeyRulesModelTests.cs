using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Access;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>
/// Random requests by users with random roles, judged by the server and by a model that knows of each key whether it
/// may be read and written.
/// </summary>
[Category("Long")]
internal sealed class KeyRulesModelTests
{
    private const int Users = 2_000;
    private const int RequestsOfUser = 500;

    /// <summary>Where permissions and requests begin and end; every other one is also asked for as a key.</summary>
    private static readonly ByteString[] Bounds =
        [.. ((string[])["a", "a\0", "b", "b\0", "c", "c\0", "d", "d\0"]).Select(ByteString.CopyFromUtf8)];

    private static readonly ByteString ToTheEnd = ByteString.CopyFrom(0);

    private readonly Random _random = new(2026);
    private readonly bool[] _readable = new bool[Bounds.Length];
    private readonly bool[] _writable = new bool[Bounds.Length];

    /// <summary>Whether the model permits the request that is being made.</summary>
    private bool _isPermitted;

    [Test]
    public void Requests_AMillion_AreJudgedAsByTheModel()
    {
        int permitted = 0;
        for (int user = 0; user < Users; user++)
        {
            var lease = new OneLease(Enumerable.Range(0, _random.Next(3)).Select(_ => NextKey()).ToArray());
            var judge = new AccessChecker(NextState(), new Caller("ann", 1), lease);
            for (int count = 0; count < RequestsOfUser; count++)
            {
                _isPermitted = true;
                (IMessage request, AccessRule.RequestCheck rule) = NextRequest(lease);
                RpcStatus status = rule(judge, request.ToByteArray());
                if (status != (_isPermitted ? RpcStatus.OK : EtcdErrors.PermissionDenied))
                {
                    Assert.Fail($"{request} of a user with {string.Join(' ', judge.State.Roles)} gets {status}");
                }

                permitted += _isPermitted ? 1 : 0;
            }
        }

        Assert.That(permitted, Is.InRange(Users * RequestsOfUser / 10, Users * RequestsOfUser * 9 / 10));
    }

    /// <summary>A user with up to three roles; also tells the model.</summary>
    private AccessState NextState()
    {
        Array.Clear(_readable);
        Array.Clear(_writable);
        var ann = new User { Name = ByteString.CopyFromUtf8("ann") };
        List<(byte[], byte[])> settings = [];
        for (int number = _random.Next(4); number > 0; number--)
        {
            var role = new Role { Name = ByteString.CopyFromUtf8($"role{number}") };
            for (int count = _random.Next(4); count > 0; count--)
            {
                role.KeyPermission.Add(NextPermission());
            }

            ann.Roles.Add($"role{number}");
            settings.Add(([.. AuthSettings.Roles, .. role.Name.Span], role.ToByteArray()));
        }

        settings.Add(([.. AuthSettings.Users, .. "ann"u8], ann.ToByteArray()));
        return new AccessState(1, settings);
    }

    private Permission NextPermission()
    {
        (int first, int end) = NextInterval();
        var type = (Permission.Types.Type)_random.Next(3);
        Array.Fill(_readable, true, first, type == Permission.Types.Type.Write ? 0 : end - first);
        Array.Fill(_writable, true, first, type == Permission.Types.Type.Read ? 0 : end - first);
        return new Permission { PermType = type, Key = Bounds[first], RangeEnd = EndOf(first, end) };
    }

    private (IMessage Request, AccessRule.RequestCheck Judge) NextRequest(OneLease lease) => _random.Next(4) switch
    {
        0 => (NextRange(), KeyRules.Range),
        1 => (NextPut(lease), KeyRules.Put),
        2 => (NextDeletion(), KeyRules.DeleteRange),
        _ => (NextTxn(lease, depth: 2), KeyRules.Txn),
    };

    private RangeRequest NextRange()
    {
        (int first, int end) = NextInterval();
        Require(_readable, first, end);
        return new RangeRequest { Key = Bounds[first], RangeEnd = EndOf(first, end) };
    }

    private PutRequest NextPut(OneLease lease)
    {
        int key = NextKey();
        var put = new PutRequest
        {
            Key = Bounds[key],
            PrevKv = _random.Next(3) == 0,
            Lease = _random.Next(3) == 0 ? OneLease.Id : 0,
        };
        Require(_writable, key, key + 1);
        if (put.PrevKv)
        {
            Require(_readable, key, key + 1);
        }

        Array.ForEach(put.Lease == 0 ? [] : lease.Keys, held => Require(_writable, held, held + 1));
        return put;
    }

    private DeleteRangeRequest NextDeletion()
    {
        (int first, int end) = NextInterval();
        var deletion = new DeleteRangeRequest
        {
            Key = Bounds[first],
            RangeEnd = EndOf(first, end),
            PrevKv = _random.Next(3) == 0,
        };
        Require(_writable, first, end);
        if (deletion.PrevKv)
        {
            Require(_readable, first, end);
        }

        return deletion;
    }

    /// <summary>Both branches and all compares count.</summary>
    private TxnRequest NextTxn(OneLease lease, int depth)
    {
        var txn = new TxnRequest();
        if (_random.Next(3) == 0)
        {
            RangeRequest range = NextRange();
            txn.Compare.Add(new Compare { Key = range.Key, RangeEnd = range.RangeEnd });
        }

        for (int count = _random.Next(3); count > 0; count--)
        {
            (_random.Next(2) == 0 ? txn.Success : txn.Failure).Add(NextOperation(lease, depth));
        }

        return txn;
    }

    private RequestOp NextOperation(OneLease lease, int depth) => _random.Next(depth > 1 ? 4 : 3) switch
    {
        0 => new RequestOp { RequestRange = NextRange() },
        1 => new RequestOp { RequestPut = NextPut(lease) },
        2 => new RequestOp { RequestDeleteRange = NextDeletion() },
        _ => new RequestOp { RequestTxn = NextTxn(lease, depth - 1) },
    };

    private void Require(bool[] rights, int first, int end) =>
        _isPermitted &= !rights.AsSpan(first, end - first).Contains(false);

    private int NextKey() => 2 * _random.Next(Bounds.Length / 2);

    /// <summary>One key, some, or all from one on.</summary>
    private (int First, int End) NextInterval()
    {
        int first = _random.Next(3) == 0 ? NextKey() : _random.Next(Bounds.Length);
        return (first, first + 1 + _random.Next(Bounds.Length - first));
    }

    /// <summary>An interval that ends behind its only key is sometimes asked for as that key.</summary>
    private ByteString EndOf(int first, int end) =>
        end == first + 1 && first % 2 == 0 && _random.Next(2) == 0 ? ByteString.Empty
        : end == Bounds.Length ? ToTheEnd
        : Bounds[end];

    private sealed class OneLease(int[] keys) : ILeaseKeys
    {
        public const long Id = 7;

        public int[] Keys => keys;

        public IEnumerable<long> Leases => [Id];

        public IReadOnlyCollection<byte[]> KeysOf(long lease) =>
            [.. keys.Select(static key => Bounds[key].ToByteArray())];
    }
}
