using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>
/// Goal: <c>keelson mirror --users</c> gives a server the rights that users have at another one, and goes on doing so.
/// </summary>
public sealed class UserMirrorTests
{
    private const int TimeoutMilliseconds = 20_000;

    private static readonly string[] AsRoot = ["--user", "root:secret"];

    [TestCase(false)]
    [TestCase(true)]
    public void Mirror_WithUsers_MakesTheirRightsEqual(bool isToEtcd)
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        EtcdApiProcess from = isToEtcd ? store : etcd;
        EtcdApiProcess to = isToEtcd ? etcd : store;
        Play(
            from, [],
            "user add root:secret", "user grant-role root root", "user add ann:secret", "role add app", "role add ops",
            "role grant-permission app readwrite app/ --prefix", "role grant-permission app read b",
            "role grant-permission ops write x", "user grant-role ann app", "auth enable");
        Play(
            to, [],
            "role add old", "role add ops", "role grant-permission ops read x", "role grant-permission ops read y",
            "user add eve:secret", "user add ann:own", "user grant-role ann old");

        using RunningCommand mirror = RunningCommand.Start(PeerPrograms.Keelson(
            ["mirror", "--endpoints", from.Endpoint, .. AsRoot, "--users", to.Endpoint]));
        Assert.That(mirror.WaitForErrors("new user root: set the password"), () => mirror.Errors);
        string[] rights = RightsAt(from, AsRoot);
        Assert.That(rights, Has.Length.EqualTo(4));
        Assert.That(
            () => RightsAt(to, []), Is.EqualTo(rights).After(TimeoutMilliseconds, 100), () => mirror.Errors);

        Play(
            from, AsRoot,
            "role revoke-permission app b", "role grant-permission app read app/ --prefix", "role delete ops",
            "user add bob:secret", "user grant-role bob app", "user revoke-role ann app", "put last 1");
        mirror.Terminate();
        mirror.WaitForEnd().RequireSuccess();
        Assert.That(RightsAt(to, []), Is.EqualTo(RightsAt(from, AsRoot)), () => mirror.Errors);
        Assert.That(to.Etcdctl("get", "last").RequireSuccess(), Is.EqualTo("last\n1\n"));

        Play(to, [], "user passwd root --interactive=false", "auth enable");
        Assert.That(to.Etcdctl("get", "last", "--user", "ann:own").Errors, Does.Contain("permission denied"));
    }

    private static void Play(EtcdApiProcess server, string[] flags, params string[] commands) => Array.ForEach(
        commands, command => server.Etcdctl([.. command.Split(' '), .. flags], "secret\n").RequireSuccess());

    /// <summary>What etcdctl says of each user and role. The role root is the same everywhere, listed or not.</summary>
    private static string[] RightsAt(EtcdApiProcess server, string[] flags) =>
    [
        .. List(server, "user", flags).Select(user => server.Etcdctl(["user", "get", user, .. flags]).RequireSuccess()),
        .. List(server, "role", flags).Where(static role => role != "root")
            .Select(role => server.Etcdctl(["role", "get", role, .. flags]).RequireSuccess()),
    ];

    private static string[] List(EtcdApiProcess server, string kind, string[] flags) =>
        server.Etcdctl([kind, "list", .. flags]).RequireSuccess().Split('\n', StringSplitOptions.RemoveEmptyEntries);
}
