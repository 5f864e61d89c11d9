using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>Users and roles between servers: backups of one are the other's, and members agree about them.</summary>
public sealed class UsersTests
{
    private const string Root = "root:root";
    private const string Ann = "ann:secret";

    // Goal: whoever has backed up a protected etcd can restore it here, and the other way round.
    [TestCase(true)]
    [TestCase(false)]
    public void Backup_RestoredByTheOther_LetsTheSameUsersIn(bool toKeelson)
    {
        using EtcdApiProcess first = toKeelson ? EtcdProcess.StartNew() : StoreProcess.StartNew();
        Protect(arguments => first.Etcdctl(arguments));
        string backup = Path.Combine(first.Directory, "backup");
        first.Etcdctl("--user", Root, "snapshot", "save", backup).RequireSuccess();

        using EtcdApiProcess second = toKeelson ? KeelsonTool.StartRestored(backup) : EtcdProcess.StartRestored(backup);
        Assert.That(second.Etcdctl("--user", Ann, "get", "a").RequireSuccess(), Is.EqualTo("a\n1\n"));
        Assert.That(second.Etcdctl("--user", Ann, "get", "b").Errors, Does.Contain("permission denied"));
        Assert.That(second.Etcdctl("get", "a").Errors, Does.Contain("user name is empty"));
        second.Etcdctl("--user", Root, "role", "grant-permission", "some", "read", "b").RequireSuccess();
        Assert.That(second.Etcdctl("--user", Ann, "get", "b").RequireSuccess(), Is.EqualTo("b\n1\n"));
    }

    // Goal: what one member revokes, the others refuse from then on.
    [Test]
    public void Permission_RevokedThroughOneMember_IsRefusedByTheOther()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(2));
        Protect(arguments => cluster.Etcdctl([0], arguments));
        for (int round = 0; round < 3; round++)
        {
            cluster.Etcdctl([1], "--user", Ann, "put", "a", "2").RequireSuccess();
            cluster.Etcdctl([0], "--user", Root, "role", "revoke-permission", "some", "a").RequireSuccess();
            Assert.That(
                cluster.Etcdctl([1], "--user", Ann, "put", "a", "3").Errors, Does.Contain("permission denied"));
            cluster.Etcdctl([0], "--user", Root, "role", "grant-permission", "some", "readwrite", "a")
                .RequireSuccess();
        }
    }

    /// <summary>Two users, two keys, and a role for the first key.</summary>
    private static void Protect(Func<string[], ProcessResult> etcdctl)
    {
        string[] script =
        [
            "put a 1", "put b 1", $"user add {Root}", $"user add {Ann}", "role add some",
            "role grant-permission some readwrite a", "user grant-role ann some", "user grant-role root root",
            "auth enable",
        ];
        foreach (string line in script)
        {
            etcdctl(line.Split(' ')).RequireSuccess();
        }
    }
}
