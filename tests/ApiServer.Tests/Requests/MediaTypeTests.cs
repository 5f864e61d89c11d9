using System.Net;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: requests and responses work in every format of Kubernetes.</summary>
public sealed class MediaTypeTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Protobuf = "application/vnd.kubernetes.protobuf";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Create_InYaml_IsAnsweredInYaml()
    {
        const string Body = "kind: ConfigMap\napiVersion: v1\nmetadata:\n  name: yaml\ndata:\n  a: \"1\"\n";
        (HttpStatusCode code, string type, byte[] response) =
            await SendAsync(HttpMethod.Post, ConfigMaps, "application/yaml", Encoding.UTF8.GetBytes(Body));
        string text = Encoding.UTF8.GetString(response);
        Assert.That(code, Is.EqualTo(HttpStatusCode.Created), text);
        Assert.That(type, Is.EqualTo("application/yaml"));
        Assert.That(text, Does.StartWith("apiVersion: v1\ndata:\n  a: \"1\"\nkind: ConfigMap\nmetadata:\n"));
    }

    [Test]
    public async Task Create_InYamlThatRepeatsAField_SaysWhich()
    {
        (HttpStatusCode code, _, byte[] response) = await SendAsync(
            HttpMethod.Post,
            $"{ConfigMaps}?fieldValidation=Strict",
            "application/yaml",
            "metadata:\n  name: twice\ndata:\n  a: one\n  a: two\n"u8.ToArray());
        Assert.That(code, Is.EqualTo(HttpStatusCode.BadRequest));
        Assert.That(
            Encoding.UTF8.GetString(response),
            Does.Contain("strict decoding error: yaml:").And.Contain("line 5: key \"a\" already set in map"));
    }

    [TestCase("apiVersion: v1\nkind: ConfigMap\ndata:\n  a: one\n  a: two\n", 5)]
    [TestCase("""{"apiVersion":"v1","kind":"ConfigMap","data":{"a":"one","a":"two"}}""", 1)]
    public async Task Apply_ThatRepeatsAField_NamesItsLine(string body, int line)
    {
        (HttpStatusCode code, _, byte[] response) = await SendAsync(
            HttpMethod.Patch,
            $"{ConfigMaps}/twice?fieldValidation=Strict&fieldManager=test",
            "application/apply-patch+yaml",
            Encoding.UTF8.GetBytes(body),
            accept: "application/json");
        Assert.That(code, Is.EqualTo(HttpStatusCode.BadRequest));
        Assert.That(Encoding.UTF8.GetString(response), Does.Contain($"line {line}: key \\\"a\\\" already set in map"));
    }

    [Test]
    public async Task Create_InProtobuf_IsAnsweredInProtobuf()
    {
        var body = new ProtoBuffer();
        ObjectProtobuf.Write(body, new ConfigMap { Metadata = new ObjectMeta { Name = "proto" } });
        byte[] document = body.Written.ToArray();
        (HttpStatusCode code, string type, byte[] response) =
            await SendAsync(HttpMethod.Post, ConfigMaps, Protobuf, document);
        Assert.That(code, Is.EqualTo(HttpStatusCode.Created));
        Assert.That(type, Is.EqualTo(Protobuf));
        var created = (ConfigMap)ObjectProtobuf.Read(ConfigMap.Definition, ObjectProtobuf.Open(response, out _));
        Assert.That(created.Metadata.Uid, Is.Not.Empty);

        (code, _, response) = await SendAsync(HttpMethod.Post, ConfigMaps, Protobuf, document);
        var status = (Status)ObjectProtobuf.Read(Status.Definition, ObjectProtobuf.Open(response, out TypeMeta meta));
        Assert.That(meta.Kind, Is.EqualTo("Status"));
        Assert.That(status.Reason, Is.EqualTo("AlreadyExists"));
        Assert.That(code, Is.EqualTo(HttpStatusCode.Conflict));
    }

    [Test]
    public async Task Create_InAnUnknownForm_SaysWhichThereAre()
    {
        (HttpStatusCode code, _, byte[] response) =
            await SendAsync(HttpMethod.Post, ConfigMaps, "text/plain", "name"u8.ToArray(), accept: "application/json");
        Assert.That(code, Is.EqualTo(HttpStatusCode.UnsupportedMediaType));
        Assert.That(Encoding.UTF8.GetString(response), Does.Contain(
            "the body of the request was in an unknown format - accepted media types include: "
            + $"application/json, application/yaml, {Protobuf}"));
    }

    [Test]
    public async Task Create_ForAClientThatCannotReadTheAnswer_DoesNothing()
    {
        (HttpStatusCode code, _, _) = await SendAsync(
            HttpMethod.Post,
            ConfigMaps,
            "application/json",
            """{"metadata":{"name":"unread"}}"""u8.ToArray(),
            accept: "text/html");
        Assert.That(code, Is.EqualTo(HttpStatusCode.NotAcceptable));
        Assert.That((await _server.SendAsync(HttpMethod.Get, $"{ConfigMaps}/unread")).Code, Is.EqualTo(404));
    }

    /// <param name="method">The HTTP method.</param>
    /// <param name="path">Includes the query.</param>
    /// <param name="type">Media type of the body.</param>
    /// <param name="accept">Accepted media type; by default that of the body.</param>
    private async Task<(HttpStatusCode Code, string Type, byte[] Response)> SendAsync(
        HttpMethod method, string path, string type, byte[] body, string? accept = null)
    {
        using var request = new HttpRequestMessage(method, path);
        request.Headers.TryAddWithoutValidation("Accept", accept ?? type);
        request.Content = new ByteArrayContent(body);
        request.Content.Headers.TryAddWithoutValidation("Content-Type", type);
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        return (
            response.StatusCode,
            response.Content.Headers.ContentType?.ToString() ?? "",
            await response.Content.ReadAsByteArrayAsync());
    }
}
