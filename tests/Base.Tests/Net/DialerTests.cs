using System.Net;
using System.Net.Sockets;
using Keelson.Base.Net;

namespace Keelson.Base.Tests.Net;

/// <summary>Goal: a server is reached if any way leads to it, and through a proxy only as the rules say.</summary>
internal sealed class DialerTests
{
    [TestCase("fd00::1 fd00::2 fd00::3 10.0.0.1 10.0.0.2", null, "fd00::1 10.0.0.1 fd00::2 10.0.0.2 fd00::3")]
    [TestCase("fd00::1 ::ffff:10.0.0.1", "10.0.0.9", "10.0.0.1")]
    [TestCase("::", null, "::1 127.0.0.1")]
    public void Addresses_TakeTurnsByFamily(string found, string? source, string tried) => Assert.That(
        TcpDialer.Order(found.Split(' ').Select(IPAddress.Parse), source is null ? null : IPAddress.Parse(source)),
        Is.EqualTo(tried.Split(' ').Select(IPAddress.Parse)));

    [Test]
    public async Task SilentAttempt_GivesWay_AndIsClosedIfItSucceedsLate()
    {
        using MemoryStream late = new(), second = new();
        Task<MemoryStream> SucceedLateAsync(CancellationToken token)
        {
            var result = new TaskCompletionSource<MemoryStream>();
            token.Register(() => result.SetResult(late));
            return result.Task;
        }

        MemoryStream won = await AttemptRace.RunAsync(
            [SucceedLateAsync, _ => Task.FromResult(second)], TimeSpan.FromMilliseconds(1), all => all[0], default);

        Assert.That((won == second, second.CanRead, late.CanRead), Is.EqualTo((true, true, false)));
    }

    [Test]
    public void FailedAttempts_GiveWayAtOnce_AndAreAllExplained()
    {
        static Task<Stream> FailAsync(string text) => Task.FromException<Stream>(new IOException(text));

        Assert.That(
            () => AttemptRace.RunAsync(
                [_ => FailAsync("a"), _ => FailAsync("b")],
                Timeout.InfiniteTimeSpan,
                all => new IOException(all[0].Message + all[1].Message),
                default),
            Throws.Exception.Message.EqualTo("ab"));
    }

    [TestCase("https://127.0.0.1", "", true)]
    [TestCase("https://0.0.0.0", "", true)]
    [TestCase("https://10.96.0.1", "a.test, 10.96.0.0/12", true)]
    [TestCase("https://10.196.0.1", "10.96.0.0/12", false)]
    [TestCase("https://[fd00::1]", "fd00::/64", true)]
    [TestCase("https://[fd00::1]", "FD00:0::1", true)]
    [TestCase("https://[fd00::1]:6443", "[fd00:0::1]:6443", true)]
    [TestCase("https://[fd00::1]:6443", "[fd00::1]:443", false)]
    [TestCase("https://api.a.test", "a.test", true)]
    [TestCase("https://api.a.test", "*.a.test", true)]
    [TestCase("https://a.test", ".a.test", false)]
    [TestCase("https://data.test", "a.test", false)]
    [TestCase("https://a.test:6443", "a.test:6443", true)]
    [TestCase("https://a.test:6443", "a.test:443", false)]
    [TestCase("https://a.test", "*", true)]
    public void ProxyOfTheEnvironment_HasKubectlsExceptions(string server, string exceptions, bool isDirect) =>
        Assert.That(EnvironmentProxy.IsDirect(new Uri(server), exceptions), Is.EqualTo(isDirect));

    [Test]
    public async Task Store_ThatIsNotReachedDirectly_IsReachedThroughATunnel()
    {
        using Socket proxy = Listeners.Open(new IPEndPoint(IPAddress.Loopback, 0));
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        Task<Stream> opening = DialerOf(closed, proxy).OpenAsync(default);
        using Socket accepted = await proxy.AcceptAsync();
        using var asked = new StreamReader(new NetworkStream(accepted));
        List<string> head = [];
        while (await asked.ReadLineAsync() is { Length: > 0 } line)
        {
            head.Add(line);
        }

        await accepted.SendAsync("HTTP/1.1 200 OK\r\n\r\nfirst\n"u8.ToArray());
        using var tunnel = new StreamReader(await opening);
        await tunnel.BaseStream.WriteAsync("second\n"u8.ToArray());

        Assert.That(head[0], Is.EqualTo($"CONNECT {closed.LocalEndPoint} HTTP/1.1"));
        Assert.That(head, Has.Member("Proxy-Authorization: Basic YW5uOnNlY3JldA=="));
        Assert.That((await tunnel.ReadLineAsync(), await asked.ReadLineAsync()), Is.EqualTo(("first", "second")));
    }

    [Test]
    public async Task Store_ThatWasReachedDirectly_IsNotSoughtThroughTheProxyWhileItIsDown()
    {
        using Socket proxy = Listeners.Open(new IPEndPoint(IPAddress.Loopback, 0));
        using Socket server = Listeners.Open(new IPEndPoint(IPAddress.Loopback, 0));
        ProxyFallback dialer = DialerOf(server, proxy);
        ProxyFallback newcomer = DialerOf(server, proxy);
        proxy.Close();
        await using Stream direct = await dialer.OpenAsync(default);

        server.Close();

        Assert.That(() => dialer.OpenAsync(default), Throws.Exception.Message.Not.Contains("proxy"));
        Assert.That(() => newcomer.OpenAsync(default), Throws.Exception.Message.Contains("through the proxy"));
    }

    [TestCase("store:2379", "https store:2379")]
    [TestCase("[fd00::1]:2379", "https [fd00::1]:2379")]
    [TestCase(":2379", "https localhost:2379")]
    [TestCase("http://010.0.0.1:2379/", "http 10.0.0.1:2379")]
    [TestCase("unix:///run/a b.sock", "unix /run/a b.sock")]
    [TestCase("unix:/run/a.sock", "unix /run/a.sock")]
    [TestCase("unix:../A.sock", "unix ../A.sock")]
    [TestCase("unixs://localhost:2379", "unixs localhost:2379")]
    [TestCase("unix://@store", "unix @store")]
    [TestCase("unix://", null)]
    [TestCase("ftp://store:2379", null)]
    [TestCase("", null)]
    public void Endpoint_HasEtcdctlsForms(string text, string? meaning) => Assert.That(
        StoreDialer.Parse(text, isSecure: true) is { } url ? $"{url.Scheme} {StoreDialer.NameOf(url)}" : null,
        Is.EqualTo(meaning));

    private static ProxyFallback DialerOf(Socket server, Socket proxy) =>
        new(new DnsEndPoint("127.0.0.1", ((IPEndPoint)server.LocalEndPoint!).Port))
        {
            Proxy = new WebProxy($"{proxy.LocalEndPoint}") { Credentials = new NetworkCredential("ann", "secret") },
        };
}
