using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.StoreServer.Tests.Access;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Upgrades;

/// <summary>
/// Goal: whoever upgrades a server with users keeps them, and what they wrote. The data is of commit 4d003a52: batches
/// of version 3, before there were conditions about leases, and users and roles each in one setting.
/// </summary>
/// <remarks>
/// It has the users of <see cref="ProtectedNode"/>. Revision 2 puts <c>/closed</c>. With users, ann puts <c>/open</c>
/// twice (3 and 4) and then with a lease (5), root deletes <c>/closed</c> and puts it again (6 and 7). There the server
/// was killed.
/// </remarks>
internal sealed class UsersFormatTests
{
    private const uint Hash = 4170976153;

    /// <summary>At the second start the server opens what it has written itself.</summary>
    [Test]
    public async Task Server_Twice_KnowsItsUsersAndTheirKeys()
    {
        string parent = Directory.CreateTempSubdirectory("keelson-upgrade-").FullName;
        string directory = StoredData.Unpack("users-format", "killed", parent);
        for (int start = 0; start < 2; start++)
        {
            await using ProtectedNode node = await ProtectedNode.OpenAsync(directory);
            Assert.That(await ReadHashAsync(node), Is.EqualTo(Hash));
            Assert.That(await node.GetAsync(node.Ann, "/open"), Is.EqualTo(RpcStatus.OK));
            Assert.That(await node.GetAsync(node.Ann, "/closed"), Is.EqualTo(EtcdErrors.PermissionDenied));
        }

        Directory.Delete(parent, recursive: true);
    }

    private static async Task<uint> ReadHashAsync(ProtectedNode node)
    {
        RpcResult<HashKVResponse> response = await node.Node.Channel.CallAsync(
            "/etcdserverpb.Maintenance/HashKV", new HashKVRequest { Revision = 7 }, HashKVResponse.Parser,
            new EtcdCallOptions { Metadata = [new("token", node.Root)] });
        Assert.That(response.Status, Is.EqualTo(RpcStatus.OK));
        return response.Value!.Hash;
    }
}
