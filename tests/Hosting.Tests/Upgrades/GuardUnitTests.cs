using Keelson.Machines.Upgrades;

namespace Keelson.Hosting.Tests.Upgrades;

/// <summary>Goal: the guard of an upgrade reaches the masters as its node does.</summary>
internal sealed class GuardUnitTests
{
    [Test]
    public void Proxy_OfTheService_IsWrittenAsSystemdReadsIt()
    {
        Dictionary<string, string> variables =
            new() { ["HTTPS_PROXY"] = "http://me:a\"$b@proxy:3128", ["no_proxy"] = "a, b", ["HOME"] = "/root" };

        Assert.That(GuardUnit.DescribeProxy(name => variables.GetValueOrDefault(name)), Is.EqualTo("""
            HTTPS_PROXY="http://me:a\"\$b@proxy:3128"
            no_proxy="a, b"

            """));
    }
}
