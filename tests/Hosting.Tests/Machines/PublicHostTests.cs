using System.Net;
using System.Net.Sockets;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Hosting.Tests.Machines;

/// <summary>Goal: a machine follows the address of its public name, and keeps the last one while DNS fails.</summary>
internal sealed class PublicHostTests : HostFixture
{
    [Test]
    public void Name_IsFollowed_AndAFailedLookupIsReported()
    {
        var time = new FakeTimeProvider();
        string[] answer = ["127.0.1.1"];
        var host = new PublicHost("home.example", time, new Troubles(Root, Assert.Fail), (_, _) => answer.Length > 0
            ? Task.FromResult(Array.ConvertAll(answer, IPAddress.Parse))
            : throw new SocketException((int)SocketError.TryAgain));
        string After(params string[] next)
        {
            answer = next;
            time.Advance(TimeSpan.FromMinutes(1));
            return string.Join(' ', host.ToNodeAddresses().Select(static each => each.Address));
        }

        Assert.That(host.FindAddress(), Is.Null);
        Assert.That(After("2001:db8::1", "203.0.113.7"), Is.EqualTo("203.0.113.7 home.example"));
        Assert.That(After(), Is.EqualTo("203.0.113.7 home.example"));
        Assert.That(Troubles.ReadAll(Root).Single().Text, Does.Contain("home.example"));
        Assert.That(After("203.0.113.8"), Is.EqualTo("203.0.113.8 home.example"));
        Assert.That(Troubles.ReadAll(Root), Is.Empty);
    }

    [Test]
    public void Master_ThatWasReconnectedByName_LooksForItsPeersAtThatName()
    {
        HintFile.Contacts.Write(Root, ["home.example:6443", "[fd00::5]:6443", "10.0.0.5:6443"]);

        Assert.That(
            MasterStore.WithPeers(new(), Root, new IPEndPoint(IPAddress.Loopback, 2380), IPAddress.Loopback)
                .Introducers.Select(static url => $"{url}"),
            Is.EqualTo(["https://home.example:2380", "https://[fd00::5]:2380", "https://10.0.0.5:2380"]));
    }

    [Test]
    [Category("Long")]
    public async Task Master_AtAnAddressThatItsCertificateLacks_IsStillAskedForItsStatus()
    {
        await using ControlPlaneHost plane = await StartAsync(
            Options with { Listen = new IPEndPoint(IPAddress.Any, 0), PublicAddress = "localhost" });
        string address = $"127.0.0.9:{new Uri(plane.Server.Address).Port}";

        ServerFacts server = await new ServerSurvey(Root, TimeSpan.FromMinutes(1), TimeProvider.System)
            .QueryAsync(address, MachineRole.Master);

        Assert.That(server.Error, Is.Null);
    }
}
