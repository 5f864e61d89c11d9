namespace Keelson.Support;

/// <summary>
/// A private network behind a NAT that randomizes ports and lets nobody in. Every home has the same addresses.
/// </summary>
public sealed class TestHome : IDisposable
{
    private const string Rules = """
        table ip home {
            chain out { type nat hook postrouting priority 100; oifname "eth0" masquerade fully-random; }
            chain in { type filter hook input priority 0; iifname "eth0" drop; }
            chain through { type filter hook forward priority 0; iifname "eth0" ct state new drop; }
        }

        """;

    /// <param name="internet">What its router is plugged into.</param>
    /// <param name="address">The router's address there, with its network.</param>
    public TestHome(TestLan internet, string address)
    {
        internet.Join(Lan.Router, address);
        Lan.Router.Execute("nft", ["--file", "-"], Rules);
    }

    public TestLan Lan { get; } = new("192.168.1.254/24");

    public static void IgnoreWithoutWireGuard()
    {
        NetworkNamespace.IgnoreIfImpossible();
        string[] programs = ["/usr/bin/wg", "/usr/bin/wireguard-go", "/usr/sbin/nft", "/usr/sbin/conntrack"];
        if (!Array.TrueForAll(programs, File.Exists))
        {
            Assert.Ignore("wg, wireguard-go, nft or conntrack is not installed");
        }
    }

    /// <summary>As after a restart of the router.</summary>
    public void ForgetConnections() => Lan.Router.Execute("conntrack", ["--flush"]);

    public void Dispose() => Lan.Dispose();
}
