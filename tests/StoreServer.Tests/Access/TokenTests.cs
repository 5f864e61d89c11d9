using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Keelson.Etcd;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Access;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.StoreServer.Tests.Access;

/// <summary>Whose token it is, and how long.</summary>
[Category("Long")]
internal sealed class TokenTests
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));
    private string _directory = null!;

    [OneTimeSetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-token-").FullName;

    [OneTimeTearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task SimpleToken_OfOneMember_IsKnownToAnother()
    {
        AccessState state = State("hash", 1);
        string token = Simple().Issue(state, "ann")!;
        SimpleTokens other = Simple();
        Assert.That(await other.ReadAsync(state, token), Is.EqualTo(new Caller("ann", 7)));
        Assert.That(await other.ReadAsync(State("other hash", 1), token), Is.Null, "another password");
        Assert.That(await other.ReadAsync(State("hash", 2), token), Is.Null, "users were enabled anew");
    }

    [Test]
    public async Task SimpleToken_LastsAsLongAsItIsUsed()
    {
        AccessState state = State("hash", 1);
        SimpleTokens tokens = Simple();
        string token = tokens.Issue(state, "ann")!;
        for (int use = 0; use < 5; use++)
        {
            _time.Advance(TimeSpan.FromSeconds(60));
            Assert.That(await tokens.ReadAsync(state, token), Is.Not.Null);
        }

        _time.Advance(TimeSpan.FromSeconds(61));
        Assert.That(await tokens.ReadAsync(state, token), Is.Null);
    }

    [TestCase("")]
    [TestCase(".")]
    [TestCase("a.b")]
    [TestCase("abcdefghijklmnop.12")]
    [TestCase("AAAAAAAAAABhbm4.")]
    public async Task SimpleToken_ThatIsNone_IsRefused(string token) =>
        Assert.That(await Simple().ReadAsync(State("hash", 1), token), Is.Null);

    [TestCase("RS256")]
    [TestCase("PS384")]
    [TestCase("ES256")]
    [TestCase("HS512")]
    [TestCase("EdDSA")]
    public async Task Jwt_SaysWhoseItIsAndSinceWhen(string method)
    {
        JwtTokens tokens = Jwt(method, "a");
        AccessState state = State("hash", 1);
        string token = tokens.Issue(state, "ann")!;
        Assert.That(await tokens.ReadAsync(state, token), Is.EqualTo(new Caller("ann", 7)));
        Assert.That(await Jwt(method, "b").ReadAsync(state, token), Is.Null, "another key");
        _time.Advance(TimeSpan.FromMinutes(3));
        Assert.That(await tokens.ReadAsync(state, token), Is.Null, "expired");
    }

    // The example of RFC 8037, appendix A.4.
    [Test]
    public void Ed25519_SignsAsTheStandardSays()
    {
        byte[] message = "eyJhbGciOiJFZERTQSJ9.RXhhbXBsZSBvZiBFZDI1NTE5IHNpZ25pbmc"u8.ToArray();
        var key = Ed25519Key.Import(Ed25519Pem(
            Base64Url.DecodeFromChars("nWGxne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A")));
        string signature = Base64Url.EncodeToString(key.Sign(message));
        Assert.That(signature, Is.EqualTo(
            "hgyY0il_MGCjP0JzlnLWG1PPOt7-09PGcvMg3AIbQR6dWbhijcNR4ki4iylGjg5BhVsPt9g7sVvpAr_MuM0KAg"));

        byte[] publicKey = Base64Url.DecodeFromChars("11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo");
        var other = Ed25519Key.Import(PemEncoding.WriteString(
            "PUBLIC KEY", [.. Convert.FromHexString("302a300506032b6570032100"), .. publicKey]));
        Assert.That(other.IsPairOf(key), Is.True);
        Assert.That(other.Verify(message, Base64Url.DecodeFromChars(signature)), Is.True);
        message[0]++;
        Assert.That(other.Verify(message, Base64Url.DecodeFromChars(signature)), Is.False);
    }

    /// <summary>etcd takes secrets of any length.</summary>
    [TestCase("HS256")]
    [TestCase("HS512")]
    public async Task Jwt_WithAShortSecret_IsSignedWithIt(string method)
    {
        byte[] secret = "secret"u8.ToArray();
        string file = Path.Combine(_directory, "secret");
        File.WriteAllBytes(file, secret);
        var tokens = new JwtTokens(AuthTokenText.Parse($"jwt,sign-method={method},priv-key={file}", out _)!, _time);
        AccessState state = State("hash", 1);
        string token = tokens.Issue(state, "ann")!;
        Assert.That(await tokens.ReadAsync(state, token), Is.EqualTo(new Caller("ann", 7)));
        int end = token.LastIndexOf('.');
        byte[] text = Encoding.ASCII.GetBytes(token[..end]);
        byte[] signature =
            method == "HS256" ? HMACSHA256.HashData(secret, text) : HMACSHA512.HashData(secret, text);
        Assert.That(token[(end + 1)..], Is.EqualTo(Base64Url.EncodeToString(signature)));
    }

    [Test]
    public async Task Jwt_WithThePublicKeyAlone_VerifiesAndSignsNothing()
    {
        AccessState state = State("hash", 1);
        string token = Jwt("RS256", "pair").Issue(state, "ann")!;
        using var key = RSA.Create();
        key.ImportFromPem(File.ReadAllText(Path.Combine(_directory, "pair.RS")));
        string file = Path.Combine(_directory, "public");
        File.WriteAllText(file, key.ExportSubjectPublicKeyInfoPem());
        var verifying = new JwtTokens(AuthTokenText.Parse($"jwt,sign-method=RS256,pub-key={file}", out _)!, _time);
        Assert.That(await verifying.ReadAsync(state, token), Is.EqualTo(new Caller("ann", 7)));
        Assert.That(verifying.Issue(state, "ann"), Is.Null);
    }

    // Goal: nobody gets in with a token that says itself how it is to be verified, or is not valid yet.
    [Test]
    public async Task Jwt_ThatAnAttackerMade_IsRefused()
    {
        AccessState state = State("hash", 1);
        JwtTokens tokens = Jwt("RS256", "attacked");
        string token = tokens.Issue(state, "ann")!;
        string payload = token.Split('.')[1];
        using var key = RSA.Create();
        key.ImportFromPem(File.ReadAllText(Path.Combine(_directory, "attacked.RS")));
        byte[] publicKey = Encoding.UTF8.GetBytes(key.ExportSubjectPublicKeyInfoPem());
        string[] forged =
        [
            $"{Encode("""{"alg":"none","typ":"JWT"}""")}.{payload}.",
            $"{Encode("""{"alg":"none","typ":"JWT"}""")}.{payload}.{token.Split('.')[2]}",
            Sign(HeaderOf("HS256"), payload, text => HMACSHA256.HashData(publicKey, text)),
            Sign(HeaderOf("RS384"), payload,
                text => key.SignData(text, HashAlgorithmName.SHA384, RSASignaturePadding.Pkcs1)),
            Sign(HeaderOf("RS256"), Encode("""{"username":"ann","revision":7,"nbf":4000000000,"exp":4100000000}"""),
                text => key.SignData(text, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)),
            Sign(HeaderOf("RS256"), Encode("""{"username":"root","revision":7}"""), static _ => new byte[256]),
            token[..^8],
            new string('a', 1 << 20),
            $"{token.Split('.')[0]}.{new string('a', 1 << 20)}.{token.Split('.')[2]}",
        ];
        Assert.That(await tokens.ReadAsync(state, token), Is.Not.Null);
        foreach (string attempt in forged)
        {
            Assert.That(await tokens.ReadAsync(state, attempt), Is.Null, attempt[..Math.Min(attempt.Length, 80)]);
        }
    }

    private static string HeaderOf(string method) => Encode($$"""{"alg":"{{method}}","typ":"JWT"}""");

    private static string Sign(string header, string payload, Func<byte[], byte[]> sign)
    {
        string text = $"{header}.{payload}";
        return $"{text}.{Base64Url.EncodeToString(sign(Encoding.ASCII.GetBytes(text)))}";
    }

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));

    private static AccessState State(string password, byte secret)
    {
        var ann = new User { Name = ByteString.CopyFromUtf8("ann"), Password = ByteString.CopyFromUtf8(password) };
        return new AccessState(1,
        [
            (AuthSettings.Enabled.ToArray(), [1]),
            (AuthSettings.Revision.ToArray(), [0, 0, 0, 0, 0, 0, 0, 7]),
            (AuthSettings.Secret.ToArray(), [secret]),
            ([.. AuthSettings.Users, .. "ann"u8], ann.ToByteArray()),
        ]);
    }

    private SimpleTokens Simple() => new(TimeSpan.FromSeconds(60), _time);

    private JwtTokens Jwt(string method, string name)
    {
        string file = Path.Combine(_directory, $"{name}.{method[..2]}");
        if (!File.Exists(file))
        {
            File.WriteAllText(file, NewKey(method[..2]));
        }

        return new JwtTokens(AuthTokenText.Parse($"jwt,sign-method={method},priv-key={file},ttl=2m", out _)!, _time);
    }

    private static string NewKey(string kind)
    {
        if (kind == "Ed")
        {
            return Ed25519Pem(RandomNumberGenerator.GetBytes(32));
        }

        using AsymmetricAlgorithm? key = kind switch
        {
            "HS" => null,
            "ES" => ECDsa.Create(ECCurve.NamedCurves.nistP256),
            _ => RSA.Create(2048),
        };
        return key?.ExportPkcs8PrivateKeyPem() ?? Convert.ToHexString(RandomNumberGenerator.GetBytes(64));
    }

    /// <summary>PKCS #8 around the secret (RFC 8410, section 10.3).</summary>
    private static string Ed25519Pem(byte[] secret) => PemEncoding.WriteString(
        "PRIVATE KEY", [.. Convert.FromHexString("302e020100300506032b657004220420"), .. secret]);
}
