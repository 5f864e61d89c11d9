using Keelson.Rpc;
using Keelson.Store;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Tests.Repairs;

namespace Keelson.StoreServer.Tests.Upgrades;

/// <summary>Goal: a member stays readable for 0.6.0 while it may go back, and says so once it is not.</summary>
internal sealed class MemberFormatTests
{
    /// <summary>The newest identity that 0.6.0 accepts. Its check before a rollback reads no other file.</summary>
    private const int OldIdentityVersion = 4;

    [Test]
    public async Task Member_ThatJoins_DoesNotCompressAtOnce_UnlikeTheFounders()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync();
        await cluster[0].RestartAsync(() => Directory.Delete(cluster[0].Folder, recursive: true));
        await cluster.ExpectWholeAsync();

        bool[] founders = [false, true, true];
        Assert.That(cluster.Members.Select(static each => each.Node.Engine.IsCompressing), Is.EqualTo(founders));
        Assert.That(cluster.Members.Select(IsRefusedByTheOldCheck), Is.EqualTo(founders));
    }

    [Test]
    public async Task Member_ThatBeginsToCompress_IsRefusedByTheOldCheckAfterTheNextWrite()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync(1);
        DiskMember member = cluster[0];
        var watch = new TaskCompletionSource();
        EngineTuning tuning = new() { MayCompress = () => watch.Task.IsCompleted, CompressionDelay = TimeSpan.Zero };
        member.Options = member.Options with { Tuning = tuning };
        await member.RestartAsync(() => Directory.Delete(member.Folder, recursive: true));
        Assert.That(await member.PutAsync("during", "the watch"), Is.EqualTo(RpcStatus.OK));
        Assert.That(IsRefusedByTheOldCheck(member), Is.False);

        watch.SetResult();
        member.Node.Engine.StartReclaim();
        await TestWait.UntilAsync(() => member.Node.Engine.IsCompressing, "a checkpoint");
        Assert.That(await member.PutAsync("the plan", "of a rollback"), Is.EqualTo(RpcStatus.OK));

        Assert.That(IsRefusedByTheOldCheck(member), Is.True);
        await member.RestartAsync(static () => { });
        await member.ExpectAsync("during", "the watch");
    }

    private static bool IsRefusedByTheOldCheck(DiskMember member) =>
        DiskMember.ReadShared(member.PathOf(IdentityFile.FileName))[IdentityFile.VersionOffset] > OldIdentityVersion;
}
