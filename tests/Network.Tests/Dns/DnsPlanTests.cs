using System.Text;
using Keelson.Network.Dns;

namespace Keelson.Network.Tests.Dns;

public sealed class DnsPlanTests
{
    private const string Shop = ".shop.svc.cluster.local";

    private ListedServices _cluster;
    private DnsPlan _plan;

    [SetUp]
    public void CreateCluster()
    {
        _cluster = new ListedServices();
        _cluster.Add("web", "10.96.0.7", "fd00::7");
        _cluster.AddSlice("web", "10.1.0.9", "10.1.0.10 named");
        _cluster.Add("db", "None");
        _cluster.AddSlice("db", "10.1.0.1 db-0", "10.1.0.2", "!10.1.0.3 db-2");
        _cluster.AddSlice("db", "10.1.0.1 db-0");
        _cluster.AddSlice("db", "fd01:: db-0");
        _cluster.Add("empty", "None");
        _cluster.AddSlice("empty", "!10.1.0.4");
        _cluster.Add("early", "None").Spec.PublishNotReadyAddresses = true;
        _cluster.AddSlice("early", "!10.1.0.5").Ports = null;
        _cluster.AddAlias("alias", $"web{Shop}.");
        _cluster.AddAlias("away", "example.org");
        _cluster.AddAlias("lost", $"none{Shop}");
        _cluster.AddAlias("circle", $"circle{Shop}");
        _cluster.AddAlias("long", $"{new string('a', 64)}.org");
        _plan = new DnsPlan(_cluster, "Cluster.Local.", [IPAddress.Parse("10.96.0.10")]);
    }

    // "~" stands for the namespace's domain, "@" for the cluster's.
    [TestCase("A web~", "10.96.0.7")]
    [TestCase("Aaaa web~", "fd00::7")]
    [TestCase("Txt web~", "NoError, SOA")]
    [TestCase("A none~", "NXDomain, SOA")]
    [TestCase("A x.web~", "NXDomain, SOA")]
    [TestCase("A example.org~", "NXDomain, SOA")]
    [TestCase("Srv _http._tcp.web~", "80 web~, +10.96.0.7, +fd00::7")]
    [TestCase("Srv web~", "80 web~, +10.96.0.7, +fd00::7")]
    [TestCase("Srv _http._udp.web~", "NXDomain, SOA")]
    [TestCase("Srv _tcp.web~", "NoError, SOA")]
    [TestCase("A 10-1-0-9.web~", "10.1.0.9")]
    [TestCase("A named.web~", "10.1.0.10")]
    [TestCase("A db~", "10.1.0.1, 10.1.0.2")]
    [TestCase("Aaaa db~", "fd01::")]
    [TestCase("Any db-0.db~", "10.1.0.1, fd01::")]
    [TestCase("A 10-1-0-2.db~", "10.1.0.2")]
    [TestCase("Aaaa fd01--0.db~", "fd01::")]
    [TestCase("A db-2.db~", "NXDomain, SOA")]
    [TestCase("Srv _http._tcp.db~", "8080 db-0.db~, 8080 10-1-0-2.db~, +10.1.0.1, +fd01::, +10.1.0.2")]
    [TestCase("A empty~", "NXDomain, SOA")]
    [TestCase("A early~", "10.1.0.5")]
    [TestCase("Srv early~", "0 10-1-0-5.early~, +10.1.0.5")]
    [TestCase("Ptr 7.0.96.10.in-addr.arpa", "web~")]
    [TestCase("Ptr 7.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa", "web~")]
    [TestCase("Ptr 1.0.1.10.in-addr.arpa", "db-0.db~")]
    [TestCase("Ptr 2.0.1.10.in-addr.arpa", "10-1-0-2.db~")]
    [TestCase("Ptr 10.0.1.10.in-addr.arpa", "named.web~")]
    [TestCase("Ptr 3.0.1.10.in-addr.arpa", "ask 3.0.1.10.in-addr.arpa")]
    [TestCase("Ptr 07.0.96.10.in-addr.arpa", "ask 07.0.96.10.in-addr.arpa")]
    [TestCase("Ptr 10.0.96.10.in-addr.arpa", "kube-dns.kube-system.svc@")]
    [TestCase("A 7.0.96.10.in-addr.arpa", "NoError")]
    [TestCase("A alias~", "web~, 10.96.0.7")]
    [TestCase("Srv alias~", "web~, 80 web~, +10.96.0.7, +fd00::7")]
    [TestCase("Cname away~", "example.org")]
    [TestCase("A away~", "example.org, ask example.org")]
    [TestCase("A lost~", "NXDomain, none~, SOA")]
    [TestCase("A circle~", "ServFail")]
    [TestCase("A long~", "NXDomain, SOA")]
    [TestCase("A 1-2-3-4.shop.pod@", "1.2.3.4")]
    [TestCase("Aaaa 1-2-3-4.shop.pod@", "NoError, SOA")]
    [TestCase("Aaaa fd00--1-2.shop.pod@", "fd00::1:2")]
    [TestCase("A 1-2-3-256.shop.pod@", "NXDomain, SOA")]
    [TestCase("A 1-2.shop.pod@", "NXDomain, SOA")]
    [TestCase("A 7.shop.pod@", "NXDomain, SOA")]
    [TestCase("A shop.pod@", "NoError, SOA")]
    [TestCase("A shop.svc@", "NoError, SOA")]
    [TestCase("A other.svc@", "NXDomain, SOA")]
    [TestCase("A svc@", "NoError, SOA")]
    [TestCase("A web@", "NXDomain, SOA")]
    [TestCase("Txt dns-version@", "1.1.0")]
    [TestCase("Soa cluster.local", "SOA")]
    [TestCase("NS cluster.local", "ns.dns@, +10.96.0.10")]
    [TestCase("A kube-dns.kube-system.svc@", "10.96.0.10")]
    [TestCase("A mycluster.local", "ask mycluster.local")]
    [TestCase("NS ", "ask ")]
    public void Answer_OfQuestion_IsAsSpecified(string question, string expected) =>
        Assert.That(Ask(question), Is.EqualTo(expected));

    [TestCase("A web~", "ServFail")]
    [TestCase("Ptr 7.0.96.10.in-addr.arpa", "ServFail")]
    [TestCase("A example.org", "ask example.org")]
    public void Answer_BeforeObjectsAreRead_DeniesNoName(string question, string expected)
    {
        _cluster.IsComplete = false;

        Assert.That(Ask(question), Is.EqualTo(expected));
    }

    [Test]
    public void Answer_OfKubeDnsThatExists_IsThatService()
    {
        _cluster.Add("kube-dns", "10.96.0.53").Metadata.Namespace = "kube-system";

        Assert.That(Ask("A kube-dns.kube-system.svc@"), Is.EqualTo("10.96.0.53"));
    }

    [Test]
    public void Answer_AfterChange_MakesTheRecordsOfThatServiceAlone()
    {
        ResourceRecord web = _plan.Respond($"web{Shop}", RecordType.A).Known.Answers[0];
        Assert.That(Ask("A empty~"), Is.EqualTo("NXDomain, SOA"));

        _cluster.AddSlice("empty", "10.1.0.4");
        Assert.That(Ask("A empty~"), Is.EqualTo("10.1.0.4"));
        _cluster.Add("empty", "10.96.0.8");
        Assert.That(Ask("A empty~"), Is.EqualTo("10.96.0.8"));

        Assert.That(_plan.Respond($"web{Shop}", RecordType.A).Known.Answers[0], Is.SameAs(web));
    }

    [Test]
    public void Answer_OfClusterAddress_DoesNotDependOnEndpoints()
    {
        ResourceRecord web = _plan.Respond($"web{Shop}", RecordType.A).Known.Answers[0];

        _cluster.AddSlice("web", "10.1.0.11");

        Assert.That(_plan.Respond($"web{Shop}", RecordType.A).Known.Answers[0], Is.SameAs(web));
        Assert.That(Ask("A 10-1-0-11.web~"), Is.EqualTo("10.1.0.11"));
    }

    [TestCase("")]
    [TestCase("cluster..local")]
    public void Create_WithDomainThatIsNoName_Throws(string domain) =>
        Assert.That(() => new DnsPlan(_cluster, domain, []), Throws.ArgumentException);

    private static string TextOf(ResourceRecord record) => record.Type switch
    {
        RecordType.A or RecordType.Aaaa => new IPAddress(record.Head).ToString(),
        RecordType.Srv => $"{(record.Head[4] << 8) | record.Head[5]} {record.Targets[0]}",
        RecordType.Txt => Encoding.ASCII.GetString(record.Head.AsSpan(1)),
        RecordType.Soa => "SOA",
        _ => record.Targets[0],
    };

    private string Ask(string question)
    {
        string[] words = question.Replace("~", Shop).Replace("@", ".cluster.local").Split(' ');
        (DnsMessage known, string? outside) = _plan.Respond(words[1], Enum.Parse<RecordType>(words[0]));
        bool isPlain = known.Code == ResponseCode.NoError && (known.Answers.Count > 0 || outside is not null);
        string?[] parts =
        [
            isPlain ? null : known.Code.ToString(),
            .. known.Answers.Concat(known.Authority).Select(TextOf),
            .. known.Additional.Select(static record => $"+{TextOf(record)}"),
            outside is null ? null : $"ask {outside}",
        ];
        return string.Join(", ", parts.OfType<string>()).Replace(Shop, "~").Replace(".cluster.local", "@");
    }
}
