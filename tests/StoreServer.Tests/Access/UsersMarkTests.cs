using System.Buffers.Binary;
using Keelson.Etcd;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Tests.Membership;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>
/// Goal: a program from before there were users refuses a store that has some, instead of letting everybody in.
/// </summary>
internal sealed class UsersMarkTests
{
    [Test]
    public async Task Identity_WhileUsersAreEnabled_HasAVersionThatOldProgramsRefuse()
    {
        string directory = EarlierIdentity.WriteTo(Directory.CreateTempSubdirectory("keelson-node-").FullName);
        await using (ProtectedNode node = await ProtectedNode.StartInAsync(directory))
        {
            node.Node.KeepsDirectory = true;
            Assert.That(VersionIn(directory), Is.EqualTo(2), "before the caller is answered");
            await node.Node.Node.StopAsync("the test starts it again");
        }

        await using TestNode again = await TestNode.StartInAsync(directory);
        Assert.That(VersionIn(directory), Is.EqualTo(2));
    }

    [Test]
    public async Task Identity_AfterUsersAreDisabled_IsForAllPrograms()
    {
        string directory = EarlierIdentity.WriteTo(Directory.CreateTempSubdirectory("keelson-node-").FullName);
        await using ProtectedNode node = await ProtectedNode.StartInAsync(directory);
        await node.CallAsync(node.Root, "AuthDisable", new AuthDisableRequest());
        Assert.That(VersionIn(directory), Is.EqualTo(1));
    }

    private static int VersionIn(string directory) => BinaryPrimitives.ReadInt32LittleEndian(
        File.ReadAllBytes(Path.Combine(directory, IdentityFile.FileName)).AsSpan(IdentityFile.VersionOffset));
}
