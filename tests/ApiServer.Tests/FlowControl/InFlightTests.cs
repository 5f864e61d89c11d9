using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Keelson.ApiServer.FlowControl;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Tests.Authorization;

namespace Keelson.ApiServer.Tests.FlowControl;

/// <summary>Goal: excess requests are refused, but never those that help to repair a cluster.</summary>
public sealed class InFlightTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";

    private static readonly UserInfo Ann = new("ann", []);

    [TestCase("GET", "/api", false, true)]
    [TestCase("GET", Maps, false, true)]
    [TestCase("POST", Maps, false, false, Description = "writes have places of their own")]
    [TestCase("GET", Maps, true, false, Description = "a watch lasts")]
    [TestCase("GET", "/api/v1/namespaces/a/pods/p/log", false, false, Description = "may last")]
    [TestCase("GET", "/livez", false, false, Description = "busy is not ill")]
    public void Enter_WhenAllPlacesForReadsAreTaken(string method, string path, bool isWatch, bool isRefused)
    {
        var limits = new InFlightLimits(1, 1);
        using InFlightSlot taken = limits.Enter(RequestPath.Read("GET", "/version", isWatch: false), Ann);
        using InFlightSlot next = limits.Enter(RequestPath.Read(method, path, isWatch), Ann);
        Assert.That((taken.IsRefused, next.IsRefused), Is.EqualTo((false, isRefused)));
    }

    [Test]
    public void Enter_AfterAPlaceWasGivenBack_FindsIt()
    {
        var limits = new InFlightLimits(1, 1);
        RequestInfo info = RequestPath.Read("GET", Maps, isWatch: false);
        for (int round = 0; round < 3; round++)
        {
            using InFlightSlot place = limits.Enter(info, Ann);
            Assert.That(place.IsRefused, Is.False);
            Assert.That(limits.Enter(info, Ann).IsRefused);
            Assert.That(limits.Enter(info, UserInfo.Server).IsRefused, Is.False);
        }
    }

    [Test]
    public void RecentMost_IsThatOfTheLastSecond()
    {
        var places = new InFlightSlots(3);
        List<int> seconds = [];
        places.TryTake();
        places.TryTake();
        places.Release();
        places.EndSecond();
        seconds.Add(places.RecentPeak);
        places.Release();
        places.EndSecond();
        seconds.Add(places.RecentPeak);
        places.EndSecond();
        seconds.Add(places.RecentPeak);
        Assert.That(seconds, Is.EqualTo((int[])[2, 1, 0]));
    }

    // An administrator's write occupies the server while it waits for its body. Then another user sends a request.
    [Test]
    public async Task Write_BesideTooMany_IsToldToTryAgain()
    {
        const string Body = """{"metadata":{"name":"late"}}""";
        await using TestApiServer server = await TestApiServer.StartAsync(
            options => options with { WritesInFlightMax = 1, HasFlowControl = false });
        using HttpClient ann = server.CreateUser("ann");
        Uri address = ann.BaseAddress!;
        using var connection = new TcpClient(address.Host, address.Port);
        await using var stream =
            new SslStream(connection.GetStream(), false, static (_, shown, _, _) => shown is not null);
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = address.Host,
            LocalCertificateSelectionCallback = (_, _, _, _, _) => server.Certificates.LoadAdmin(),
        });
        await stream.WriteAsync(Encoding.ASCII.GetBytes(
            $"POST {Maps} HTTP/1.1\r\nHost: {address.Host}\r\nContent-Type: application/json\r\n"
            + $"Expect: 100-continue\r\nContent-Length: {Body.Length}\r\n\r\n"));
        Assert.That(await ReadAsync(stream, "HTTP/1.1 100 Continue\r\n\r\n".Length), Does.StartWith("HTTP/1.1 100"));

        using var empty = new StringContent("{}", null, "application/json");
        using HttpResponseMessage refused = await ann.PostAsync(new Uri(Maps, UriKind.Relative), empty);
        string text = await refused.Content.ReadAsStringAsync();
        Assert.That(((int)refused.StatusCode, refused.Headers.RetryAfter?.ToString(), text), Is.EqualTo(
            (429, "1", "Too many requests, please try again later.\n")));

        await stream.WriteAsync(Encoding.ASCII.GetBytes(Body));
        Assert.That(await ReadAsync(stream, "HTTP/1.1 201".Length), Is.EqualTo("HTTP/1.1 201"));
    }

    private static async Task<string> ReadAsync(SslStream stream, int length)
    {
        var bytes = new byte[length];
        await stream.ReadExactlyAsync(bytes).AsTask().WaitAsync(TimeSpan.FromSeconds(30));
        return Encoding.ASCII.GetString(bytes);
    }
}
