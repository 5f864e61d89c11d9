using Keelson.Cli.Commands;
using Keelson.Machines.Status;

namespace Keelson.Cli.Tests;

/// <summary>Goal: what needs attention first stands first.</summary>
internal sealed class CertificatesCommandTests
{
    [Test]
    public void Certificates_AreListedByTheirEnd()
    {
        var now = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
        CertificateFacts[] certificates =
        [
            new("ca.crt", "") { End = now.AddDays(400) },
            new("admin.crt", "") { End = now.AddHours(60), RenewsItself = true },
            new("old.crt", "") { End = now },
            new("gone.crt", "") { Error = "it does not exist" },
        ];
        Assert.That(string.Join('\n', CertificatesCommand.Format(certificates, now)), Is.EqualTo("""
            FILE       EXPIRES     DAYS LEFT  RENEWAL
            gone.crt   cannot be read: it does not exist
            old.crt    2030-01-01  expired    none
            admin.crt  2030-01-03  2          automatic
            ca.crt     2031-02-05  400        none
            """));
    }
}
