using System.Net;
using System.Security.Cryptography;
using System.Text;
using Keelson.S3;

namespace Keelson.Cli.Tests.Backups;

/// <summary>Goal: a bucket is reached as AWS's tools reach it, and a failure passes or says what to do.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class S3ServiceTests : IDisposable
{
    private const string Keys = "aws_access_key_id = own\naws_secret_access_key = secret\n";
    private const string Role = "arn:aws:iam::123456789012:role/backup";

    private readonly string _root = Directory.CreateTempSubdirectory("keelson-s3-").FullName;
    private readonly TestBucket _service = new();
    private readonly Dictionary<string, string> _variables;
    private readonly byte[] _content = RandomNumberGenerator.GetBytes(30_000);
    private S3Location _place;

    public S3ServiceTests()
    {
        _variables = new() { ["HOME"] = _root, ["AWS_ENDPOINT_URL"] = $"{_service.Url}" };
        _place = new S3Location("backups", "", "unused")
        {
            Endpoint = _service.Url,
            CredentialsFile = $"{_root}/login",
            ReadVariable = _variables.GetValueOrDefault,
        };
        _service.Objects["a"] = _content;
        WriteLogin(Keys);
    }

    private S3Bucket Bucket => new(_place, isPatient: true);

    public void Dispose()
    {
        _service.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Test]
    public async Task Read_ThatBreaksOff_GoesOn([Values] bool hasRanges)
    {
        _service.BytesUntilBreak = 10_000;
        _service.Intercept = (call, _) =>
        {
            _service.BytesUntilBreak += hasRanges ? 0 : 7_000;
            return hasRanges && call.Request.Headers["Range"] is { } range
                ? (206, _content[int.Parse(range["bytes=".Length..^1], CultureInfo.InvariantCulture)..])
                : null;
        };
        Assert.That(await ReadAsync(), Is.EqualTo(_content));
    }

    [Test]
    public void EndpointVariable_ThatIsEmpty_GivesWayToTheProfile(
        [Values("AWS_ENDPOINT_URL", "AWS_ENDPOINT_URL_S3")] string name, [Values] bool namesLogin)
    {
        File.WriteAllText($"{_root}/config", $"[default]\nendpoint_url = {_service.Url}\n");
        _variables.Remove("AWS_ENDPOINT_URL");
        (_variables[name], _variables["AWS_CONFIG_FILE"]) = ("", $"{_root}/config");

        var settings = new AwsSettings(namesLogin ? _place : _place with { CredentialsFile = null });

        Assert.That(settings.EndpointOf("S3"), Is.EqualTo($"{_service.Url}"));
    }

    [Test]
    public async Task Read_OfAnObjectThatIsReplaced_MixesNothing()
    {
        _service.BytesUntilBreak = 10_000;
        _service.Intercept = static (call, _) =>
        {
            call.Response.Headers["ETag"] = $"\"{Guid.NewGuid()}\"";
            return null;
        };
        await AssertFailsAsync(ReadAsync, "was replaced");
    }

    [Test]
    public async Task Upload_ToABusyService_IsRepeatedWhole()
    {
        int calls = 0;
        _service.Intercept = (_, _) => ++calls is > 1 and <= 4 ? TestBucket.Error(503, "SlowDown") : null;
        await Bucket.WriteAsync("b", [_content], default);
        Assert.That(_service.Objects["b"], Is.EqualTo(_content));
    }

    [Test]
    public async Task Region_IsFound([Values("AWS_REGION", "AWS_DEFAULT_REGION", "file", "header", "body")] string by)
    {
        _variables[by] = "eu-west-1";
        WriteLogin(by == "file" ? $"{Keys}region = eu-west-1" : Keys);
        _service.Intercept = (call, _) =>
        {
            call.Response.Headers[by == "header" ? "x-amz-bucket-region" : "other"] = "eu-west-1";
            return IsSigned(call, "/eu-west-1/") ? null
                : by == "body" ? TestBucket.Error(400, "AuthorizationHeaderMalformed", "; expecting 'eu-west-1'")
                : TestBucket.Error(301, "PermanentRedirect");
        };
        Assert.That(await ReadAsync(), Is.EqualTo(_content));
    }

    [TestCase("", "True False")]
    [TestCase("s3 =\n  addressing_style = virtual", "False")]
    public async Task Service_ThatWantsTheBucketInItsName_GetsItThere(string setting, string expected)
    {
        WriteLogin(Keys + setting);
        List<bool> isInPath = [];
        _service.Intercept = (_, _) => isInPath[^1] ? TestBucket.Error(403, "SecondLevelDomainForbidden") : null;
        // An address has no subdomains, so only the client shows its style.
        await new S3Service(_place, TimeSpan.Zero).CallAsync(
            new S3Call("", "", ""),
            (client, token) =>
            {
                isInPath.Add(((Amazon.S3.AmazonS3Config)client.Config).ForcePathStyle);
                return client.DeleteObjectAsync("backups", "a", token);
            },
            default);
        Assert.That(string.Join(' ', isInPath), Is.EqualTo(expected));
    }

    [Test]
    public async Task Refusal_NamesTheOperationAndTheCure()
    {
        _service.Intercept = static (_, _) => TestBucket.Error(403, "AccessDenied");
        await AssertFailsAsync(ReadAsync, "s3://backups/a: GetObject failed.*s3:GetObject");
        await AssertFailsAsync(() => Bucket.ListAsync("", default), "s3:ListBucket");
        await AssertFailsAsync(() => Bucket.PutAsync("a", _content, default), "s3:PutObject");
        await AssertFailsAsync(() => Bucket.DeleteAsync("a", default), "s3:DeleteObject");
        WriteLogin($"{Keys}role_arn = {Role}\nsource_profile = default");
        await AssertFailsAsync(ReadAsync, $"{Role} failed.*sts:AssumeRole");
        WriteLogin($"role_arn = {Role}\nsource_profile = default");
        await AssertFailsAsync(ReadAsync, "credentials for the role");
        WriteLogin($"{Keys}aws_access_key_id = \u201cown\u201d");
        await AssertFailsAsync(ReadAsync, "only ASCII in aws_access_key_id");
    }

    [Test]
    public async Task Endpoint_WithTheBucket_IsNamed()
    {
        _place = _place with { Endpoint = new Uri(_service.Url, "backups") };
        await AssertFailsAsync(() => Bucket.ListAsync("", default), "Leave the bucket's name out");
    }

    [Test]
    public void Bucket_ThatCannotBeRead_GetsNoUploadsUntilItCan()
    {
        var target = new S3Target(_place, default);
        _service.Intercept = static (call, _) => call.Request.HttpMethod == "GET" ? TestBucket.Error(403, "No") : null;
        Assert.That(() => target.TryRead("t", "first", new()), Throws.TypeOf<IOException>());
        Assert.That(() => target.Write("t", "second", _content), Throws.TypeOf<IOException>());

        _service.Intercept = static (_, _) => null;
        target.Write("t", "third", _content);
        Assert.That(_service.Objects.Keys, Is.EquivalentTo(["a", "t/third"]));
    }

    [TestCase("[default] # ours\r\nKEY=\"a#b;c=\"  ; old\r\n")]
    [TestCase("[profile default]\n  key = a#b;c= # new\n[other]\nkey = d")]
    [TestCase("export key='a#b;c='")]
    public void File_AsPeopleWriteIt_IsRead(string text)
    {
        File.WriteAllText(_place.CredentialsFile!, text, Encoding.Unicode);
        Assert.That(AwsProfiles.Read(_place.CredentialsFile!)["default", "key"], Is.EqualTo("a#b;c="));
    }

    [TestCase("AssumeRole", "ExternalId=ours")]
    [TestCase("AssumeRoleWithWebIdentity", "WebIdentityToken=second")]
    public async Task Role_IsAssumed_AndAgainWhenItsKeysExpire(string action, string proof)
    {
        WriteLogin($"{Keys}[profile backup]\nrole_arn = {Role}\nsource_profile = default\nexternal_id = ours");
        (_variables["AWS_PROFILE"], _variables["AWS_CONFIG_FILE"]) = ("backup", _place.CredentialsFile!);
        _variables["AWS_ROLE_ARN"] = action == "AssumeRole" ? "" : Role;
        await File.WriteAllTextAsync(_variables["AWS_WEB_IDENTITY_TOKEN_FILE"] = $"{_root}/token", "first");
        _place = _place with { CredentialsFile = null };
        List<string> asked = [];
        _service.Intercept = (call, body) =>
        {
            if (call.Request.HttpMethod == "GET")
            {
                File.WriteAllText($"{_root}/token", "second\n");
                return IsSigned(call, "=lent2/") ? null : TestBucket.Error(400, "ExpiredToken");
            }

            asked.Add(Encoding.UTF8.GetString(body));
            return TestBucket.Xml(200, $"""
                <{action}Response><{action}Result><Credentials>
                <AccessKeyId>lent{asked.Count}</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                <SessionToken>t</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
                </Credentials></{action}Result></{action}Response>
                """);
        };

        Assert.That(await ReadAsync(), Is.EqualTo(_content));
        Assert.That(asked[1].Split('&'), Does.Contain($"Action={action}").And.Contain(proof));
    }

    private static bool IsSigned(HttpListenerContext call, string part) =>
        call.Request.Headers["Authorization"]!.Contains(part, StringComparison.Ordinal);

    private static Task AssertFailsAsync(Func<Task> call, string pattern) =>
        Assert.ThatAsync(() => call(), Throws.TypeOf<IOException>().With.Message.Match(pattern));

    private void WriteLogin(string lines) => File.WriteAllText(_place.CredentialsFile!, $"[default]\n{lines}");

    private async Task<byte[]> ReadAsync()
    {
        using var read = new MemoryStream();
        await using Stream body = Bucket.Open("a");
        await body.CopyToAsync(read);
        return read.ToArray();
    }
}
