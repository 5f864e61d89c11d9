using System.Text;
using Keelson.Client.Connections;

namespace Keelson.Client.Tests.Connections;

/// <summary>Goal: a configuration means here what it means to kubectl.</summary>
public sealed class KubeconfigTests
{
    private const string Two = """
        apiVersion: v1
        kind: Config
        current-context: home
        clusters:
        - name: home
          cluster: {server: "https://127.0.0.1:25001", tls-server-name: keelson}
        - name: away
          cluster:
            server: http://127.0.0.1:25002
            insecure-skip-tls-verify: true
            proxy-url: http://127.0.0.1:25003
        users:
        - name: ann
          user: {token: secret}
        - name: plugin
          user:
            exec:
              apiVersion: client.authentication.k8s.io/v1
              command: ./login
              args: [--for, "a b"]
              env:
              - {name: REGION, value: north}
              installHint: ask Ann
        contexts:
        - name: home
          context: {cluster: home, user: ann, namespace: fleet}
        - name: away
          context: {cluster: away, user: plugin}
        - name: nobody
          context: {cluster: home, user: none}
        - name: nowhere
          context: {cluster: none, user: ann}
        """;

    private string _folder = null!;

    [SetUp]
    public void Prepare() => _folder = Directory.CreateTempSubdirectory("keelson-config-").FullName;

    [TearDown]
    public void Clean() => Directory.Delete(_folder, recursive: true);

    [Test]
    public void CurrentContext_IsTaken()
    {
        ServerAccess access = Read(Two);
        Assert.That(
            (access.Server.Port, access.Token, access.ServerName, access.SkipsVerification),
            Is.EqualTo((25001, "secret", "keelson", false)));
    }

    [Test]
    public void NamedContext_IsTaken_WithItsPlugin()
    {
        ServerAccess access = Read(Two, "away");
        CredentialPlugin plugin = access.Plugin!;
        Assert.Multiple(() =>
        {
            Assert.That((access.SkipsVerification, access.Proxy!.Port), Is.EqualTo((true, 25003)));
            Assert.That(plugin.Command, Is.EqualTo(Path.Combine(_folder, "./login")));
            Assert.That(plugin.Arguments, Is.EqualTo(new[] { "--for", "a b" }));
            Assert.That(plugin.Environment, Is.EqualTo(new[] { ("REGION", "north") }));
            Assert.That(plugin.InstallHint, Is.EqualTo("ask Ann"));
        });
    }

    [TestCase("other", "context \"other\" does not exist")]
    [TestCase("nobody", "auth info \"none\" does not exist")]
    [TestCase("nowhere", "cluster \"none\" does not exist")]
    public void Mistake_IsNamed(string context, string message) =>
        Assert.That(() => Read(Two, context), Throws.TypeOf<FormatException>().With.Message.EqualTo(message));

    [TestCase("a: [", "yaml: line")]
    [TestCase("a: b", "invalid configuration: no configuration has been provided")]
    [TestCase("", "invalid configuration: no configuration has been provided")]
    [TestCase("current-context: a", "context \"a\" does not exist")]
    public void UnusableFile_IsRefused(string text, string message) =>
        Assert.That(() => Read(text), Throws.TypeOf<FormatException>().With.Message.Contains(message));

    [TestCase("server: 'https://0177.0.0.1:6443/127.0.0.1'")]
    [TestCase("server: 'https://127.0.0.010'")]
    [TestCase("server: 'https://127.0.0.1', proxy-url: 'http://u:p@0177.0.0.1:3128'")]
    public void Address_InOctal_IsRefused(string cluster) => Assert.That(
        () => Read($$"""
            current-context: a
            contexts: [{name: a, context: {cluster: a} }]
            clusters: [{name: a, cluster: { {{cluster}} } }]
            """),
        Throws.TypeOf<FormatException>().With.Message.Contains("without leading zeros"));

    [Test]
    public void Json_IsYaml()
    {
        const string Text = """
            {"kind":"Config","current-context":"a","contexts":[{"name":"a","context":{"cluster":"a","user":null}}],
            "clusters":[{"name":"a","cluster":{"server":"https://127.0.0.1:25001"}}],"users":null}
            """;
        Assert.That(Read(Text).Server.Port, Is.EqualTo(25001));
    }

    [Test]
    public void Files_AreFoundBesideTheConfiguration_AndDataGoesFirst()
    {
        File.WriteAllText(Path.Combine(_folder, "ca.pem"), "authorities");
        File.WriteAllText(Path.Combine(_folder, "ann.pem"), "from the file");
        string data = Convert.ToBase64String(Encoding.UTF8.GetBytes("from the data"));
        ServerAccess access = Read($$$"""
            current-context: a
            contexts: [{name: a, context: {cluster: a, user: a}}]
            clusters: [{name: a, cluster: {server: "https://127.0.0.1", certificate-authority: ca.pem}}]
            users: [{name: a, user: {client-certificate: ann.pem, client-certificate-data: {{{data}}}, tokenFile: t,
              client-key: ann.pem}}]
            """);
        Assert.That(
            (access.CABundle.Text, access.Certificate.Text, access.TokenFile),
            Is.EqualTo(("authorities", "from the data", Path.Combine(_folder, "t"))));
    }

    [Test]
    public void OfSeveralFiles_TheFirstWithAnEntryCounts()
    {
        var config = new Kubeconfig();
        config.Add("users: [{name: ann, user: {token: first}}]", _folder);
        config.Add(Two, _folder);
        Assert.That(config.Resolve("").Token, Is.EqualTo("first"));
    }

    [Test]
    public void Pod_FindsItsServer_InItsEnvironment()
    {
        File.WriteAllText(Path.Combine(_folder, "ca.crt"), "authorities");
        var environment = new Dictionary<string, string>
        {
            ["KUBERNETES_SERVICE_HOST"] = "::1",
            ["KUBERNETES_SERVICE_PORT"] = "25001",
        };
        ServerAccess access = ConfigurationFiles.ReadInCluster(environment.GetValueOrDefault, _folder);
        Assert.That(
            (access.Server.AbsoluteUri, access.CABundle.Text, access.TokenFile),
            Is.EqualTo(("https://[::1]:25001/", "authorities", Path.Combine(_folder, "token"))));
        Assert.That(
            () => ConfigurationFiles.ReadInCluster(static _ => null, _folder),
            Throws.InvalidOperationException.With.Message.Contains("must be defined"));
    }

    [Test]
    public void Pod_WithoutAKubeconfig_IsItsServiceAccount()
    {
        foreach (string name in new[] { "ca.crt", "token", "namespace" })
        {
            File.WriteAllText(Path.Combine(_folder, name), $"its-{name}");
        }

        var environment = new Dictionary<string, string>
        {
            ["KUBECONFIG"] = Path.Combine(_folder, "missing"),
            ["KUBERNETES_SERVICE_HOST"] = "127.0.0.1",
            ["KUBERNETES_SERVICE_PORT"] = "25001",
        };
        ServerAccess access = ConfigurationFiles.ReadKubeconfig(null, null, environment.GetValueOrDefault, _folder);
        Assert.That((access.Server.Port, access.Namespace), Is.EqualTo((25001, "its-namespace")));
    }

    [Test]
    public void AnchorsAndMergeKeys_AreFollowed()
    {
        ServerAccess access = Read("""
            current-context: a
            contexts: [{name: a, context: {cluster: a, user: a}}]
            clusters: [{name: a, cluster: {server: "https://127.0.0.1", insecure-skip-tls-verify: yes}}]
            users:
            - {name: b, user: &common {token: theirs, as: guest}}
            - {name: a, user: {<<: *common, token: own}}
            """);
        Assert.That(
            (access.Token, access.Impersonation[0].Values[0], access.SkipsVerification),
            Is.EqualTo(("own", "guest", true)));
    }

    [TestCase("server: 'localhost:6443'", "", "such as https://host:6443")]
    [TestCase("server: 'https://ann:secret@localhost'", "", "has a user")]
    [TestCase("server: 'http://far.invalid'", "token: a", "unencrypted")]
    [TestCase("proxy-url: 'ftp://localhost'", "", "socks5://")]
    [TestCase("tls-server-name: 'a b'", "", "takes a host's name")]
    [TestCase("insecure-skip-tls-verify: true, certificate-authority-data: YQ==", "", "remove one of them")]
    [TestCase("insecure-skip-tls-verify: maybe", "", "line 3: expected true or false")]
    [TestCase("certificate-authority-data: '?'", "", "certificate-authority-data is not base64")]
    [TestCase("certificate-authority-data: YQ==", "", "has no line -----BEGIN CERTIFICATE-----")]
    [TestCase("", "client-certificate-data: YQ==", "needs client-key")]
    [TestCase("", "client-certificate-data: YQ==, client-key-data: YQ==", "expected a client certificate")]
    [TestCase("", "auth-provider: {name: oidc}", "auth-provider \"oidc\" is not supported")]
    [TestCase("", "token: a, username: b", "both a token and a username")]
    [TestCase("", "token: \"a\\nb\"", "more than one line")]
    [TestCase("", "as-groups: [a]", "need the name of a user")]
    [TestCase("", "as: [a]", "line 4: expected a text, found a list")]
    [TestCase("", "as: a, as-groups: b", "line 4: expected a list, found a text")]
    [TestCase("", "as: ' '", "names of one line")]
    [TestCase("", "as: a, as-groups: [\"b\\r\\nc: d\"]", "names of one line")]
    [TestCase("", "exec: {}", "needs a command")]
    [TestCase("", "exec: {command: a, apiVersion: v1}", "not \"v1\"")]
    [TestCase("", "exec: {command: a, apiVersion: client.authentication.k8s.io/v1, interactiveMode: No}", "not \"No\"")]
    [TestCase("", "exec: {command: a, apiVersion: client.authentication.k8s.io/v1, env: [{value: a}]}", "a name")]
    [TestCase("", "token: a}}, {name: a, user: {token: b", "duplicate name \"a\"")]
    public void WhatCannotBeHonoured_IsRefused(string cluster, string user, string message)
    {
        string text = $$$"""
            current-context: a
            contexts: [{name: a, context: {cluster: a, user: a}}]
            clusters: [{name: a, cluster: {server: "https://localhost", {{{cluster}}} }}]
            users: [{name: a, user: { {{{user}}} }}]
            """;
        Assert.That(
            () => ServerConnector.Connect(Read(text), "tests", TimeProvider.System),
            Throws.TypeOf<FormatException>().With.Message.Contains(message));
    }

    private ServerAccess Read(string text, string context = "")
    {
        var config = new Kubeconfig();
        config.Add(text, _folder);
        return config.Resolve(context);
    }

    [TestCase("https://ann:s%40@localhost", "ann", "ann:s@:")]
    [TestCase("https://localhost", "nobody", "::")]
    [TestCase("https://localhost", "ann", "::t")]
    [TestCase("http://far.invalid", "ann", "::")]
    public void Webhook_IsReadAsKubernetesReadsIt(string server, string user, string credentials)
    {
        var config = new Kubeconfig { IsForWebhook = true };
        config.Add(
            $$"""
            clusters: [{name: a, cluster: {server: '{{server}}'} }]
            users: [{name: ann, user: {token: t} }]
            contexts: [{name: a, context: {cluster: a, user: {{user}} } }]
            """,
            "/");
        ServerAccess access = config.Resolve("a");
        Assert.That($"{access.UserName}:{access.Password}:{access.Token}", Is.EqualTo(credentials));
        Assert.That(access.Server.UserInfo, Is.Empty);
    }
}
