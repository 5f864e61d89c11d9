using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Keelson.Wire;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>Goal: only members that the flags admit can send, and each refusal has its reason in a log.</summary>
public sealed class PeerTlsTests
{
    private CertificateFolder _files = null!;

    [SetUp]
    public void SetUp() => _files = new CertificateFolder();

    [TearDown]
    public void TearDown() => _files.Dispose();

    [Test]
    public async Task Members_WithCertificatesOfTheirAuthority_ExchangeMessages()
    {
        await using PeerNode one = PeerNode.StartSecure(1, Load("a"));
        await using PeerNode two = PeerNode.StartSecure(2, Load("b"));
        await RequireConnectedAsync(one, two);
        await RequireConnectedAsync(two, one);

        // A piece of a state, which is larger than a record of TLS and has its own connection.
        var piece = new byte[1 << 20];
        new Random(1).NextBytes(piece);
        one.Transport.Send(new StateMessage
        {
            Kind = StateMessageKind.Piece,
            From = one.Id,
            To = two.Id,
            Transfer = 5,
            Number = 0,
            Piece = piece,
        });
        await TestWait.UntilAsync(() => !two.States.IsEmpty, "a piece");
        Assert.That(two.States.Single().Piece.Span.SequenceEqual(piece), Is.True);
    }

    [TestCase("other authority", "signed by unknown authority")]
    [TestCase("other address", "is valid for 10.0.0.1, not 127.0.0.1")]
    [TestCase("only for servers", "it was not made for this use")]
    [TestCase("name", "this common name is not allowed")]
    [TestCase("revoked", "revoked")]
    [TestCase("expired", "certificate has expired")]
    public async Task Member_WithABadCertificate_IsRefusedByTheListener(string error, string reason)
    {
        using var others = new CertificateFolder();
        using X509Certificate2 bad = (error == "other authority" ? others : _files).Add(
            "mallory",
            error == "only for servers" ? Authority.ServerAuthentication : "",
            error == "other address" ? "10.0.0.1" : "127.0.0.1",
            error == "expired" ? TimeSpan.FromMinutes(-1) : null);
        await using PeerNode good = PeerNode.StartSecure(1, Load("a", usual => usual with
        {
            AllowedCommonNames = error == "name" ? ["a", "b"] : [],
            RevocationListFile = error == "revoked" ? _files.Revoke(bad) : "",
        }));
        TransportSecurity settings = Settings(error == "other authority" ? others : _files, "mallory");
        await using PeerNode mallory = PeerNode.StartSecure(
            2, Open(settings with { TrustedAuthorityFile = _files.AuthorityFile }));
        mallory.SetPeersTo(good);
        await good.Log.WaitForAsync(reason);
        Assert.That(good.Hellos, Is.Empty);
    }

    [Test]
    public async Task Member_AtAnotherAddress_IsAdmittedWhenThatIsNotChecked()
    {
        _files.Add("b", address: "10.0.0.1").Dispose();
        await using PeerNode one = PeerNode.StartSecure(1, Load("a", static settings => settings with
        {
            SkipsAddressCheck = true,
        }));
        await using PeerNode two = PeerNode.StartSecure(2, Open(Settings(_files, "b")));
        await RequireConnectedAsync(two, one);
    }

    [Test]
    public async Task Server_OfAnotherAuthority_IsNotToldAnything()
    {
        using var others = new CertificateFolder();
        others.Add("impostor").Dispose();
        await using PeerNode impostor = PeerNode.StartSecure(1, Open(Settings(others, "impostor") with
        {
            TrustedAuthorityFile = "",
            RequiresClientCertificate = false,
        }));
        await using PeerNode two = PeerNode.StartSecure(2, Load("b"));
        two.SetPeersTo(impostor);
        await two.Log.WaitForAsync("signed by unknown authority");
        Assert.That(impostor.Hellos, Is.Empty);
    }

    [Test]
    public async Task Members_OfWhichOneSpeaksPlainly_DoNotConnect()
    {
        await using PeerNode secure = PeerNode.StartSecure(1, Load("a"));
        await using PeerNode plain = PeerNode.Start(2);
        plain.Transport.SetPeers([new Peer(secure.Id, [PeerNode.UrlOf(secure.Url.Port)])]);
        await secure.Log.WaitForAsync("TLS handshake");
        secure.Transport.SetPeers([new Peer(plain.Id, [PeerNode.UrlOf(plain.Url.Port, "https")])]);
        await secure.Log.WaitForAsync("peer became inactive");
        Assert.That(secure.Hellos.Concat(plain.Hellos), Is.Empty);
    }

    [Test]
    public async Task DismissedPeer_GetsOnlyTheMemberList_AndIsNotCalled()
    {
        await using PeerNode member = PeerNode.StartSecure(
            1, Load("a", static files => files with { IsDismissed = static other => other.Subject.Contains("gone") }));
        await using PeerNode gone = PeerNode.StartSecure(2, Load("gone"));
        Task<PeerResponse> AskAsync(PeerRequestKind kind) =>
            new PeerCaller(gone.Options).CallAsync(member.Id, member.Url, new PeerRequest(kind, default), default);

        gone.SetPeersTo(member);
        member.SetPeersTo(gone);

        await TestWait.UntilAsync(() => gone.RemovalReporters.Contains(member.Id), "the refusal");
        await member.Log.WaitForAsync("its certificate was revoked");
        foreach (PeerRequestKind kind in Enum.GetValues<PeerRequestKind>())
        {
            Assert.That(
                (await AskAsync(kind)).Status.Code,
                Is.EqualTo(kind == PeerRequestKind.MemberList ? Rpc.StatusCode.OK : Rpc.StatusCode.PermissionDenied));
        }

        Assert.That(member.Hellos.Concat(gone.Hellos), Is.Empty);
    }

    // --peer-auto-tls: encrypted, but anybody is trusted.
    [Test]
    public async Task Members_ThatMadeTheirCertificates_ExchangeMessages()
    {
        await using PeerNode one = PeerNode.StartSecure(1, Make("one"));
        await using PeerNode two = PeerNode.StartSecure(2, Make("two"));
        await RequireConnectedAsync(one, two);
    }

    private static async Task RequireConnectedAsync(PeerNode from, PeerNode to)
    {
        from.SetPeersTo(to);
        from.Transport.Send(from.Urgent(to, 7));
        await TestWait.UntilAsync(() => to.Messages.Any(message => message.From == from.Id), "a message");
    }

    private PeerTls Load(string name, Func<TransportSecurity, TransportSecurity>? change = null)
    {
        _files.Add(name).Dispose();
        TransportSecurity settings = Settings(_files, name);
        return Open(change?.Invoke(settings) ?? settings);
    }

    private PeerTls Make(string folder)
    {
        NodeTls tls = NodeTls.Load(
            new StoreServerOptions { PeerSecurity = new TransportSecurity { IsAutomatic = true } },
            _files.PathOf(folder),
            TimeProvider.System,
            new LogLines());
        return new PeerTls(tls.Peers, checksAddresses: true);
    }

    private static PeerTls Open(TransportSecurity settings) => new(
        new TransportTls(settings, TlsLimits.Of(new StoreServerOptions())), !settings.SkipsAddressCheck);

    private static TransportSecurity Settings(CertificateFolder files, string name) => new()
    {
        CertificateFile = files.PathOf($"{name}.crt"),
        KeyFile = files.PathOf($"{name}.key"),
        TrustedAuthorityFile = files.AuthorityFile,
        RequiresClientCertificate = true,
    };
}
