using System.Text;
using Keelson.ApiServer.Storage.Encryption;
using static Keelson.ApiServer.Tests.Encryption.TestKeys;

namespace Keelson.ApiServer.Tests.Encryption;

/// <summary>Goal: a file means what it means to kube-apiserver, and no fault quotes a key.</summary>
internal sealed class EncryptionConfigurationTests
{
    private const string Key = "abcdefghijklmnopqrstuvwxyzABCDEF";

    [TestCase("", "resources[0].providers: at least one is required")]
    [TestCase("{identity: }", "providers[0]: expected one of")]
    [TestCase("null", "providers[0]: expected one of")]
    [TestCase("{identity: {}, aescbc: {keys: [{name: a, secret: KEY}]}}", "more than one provider")]
    [TestCase("{aesgcm: {}}", "aesgcm.keys: at least one is required")]
    [TestCase("{aesgcm: {keys: [{secret: KEY}]}}", "keys[0].name: name is a mandatory field")]
    [TestCase("{aesgcm: {keys: [{name: KEY}]}}", "keys[0].secret: secret is a mandatory field")]
    [TestCase("{aescbc: {keys: [{name: a, secret: KEY!}]}}", "must be base64 encoded")]
    [TestCase("{aescbc: {keys: [{name: a, secret: KEYabcd}]}}", "got 27, expected one of [16 24 32]")]
    [TestCase("{secretbox: {keys: [{name: a, secret: KEY}]}}", "got 24, expected one of [32]")]
    [TestCase("{aesgcm: {key: [{name: a, secret: KEY}]}}", "providers[0].aesgcm.key is or has an unknown field")]
    [TestCase("{aesgcm: {keys: [{name: a, KEY}]}}", "aesgcm.keys[0] is or has an unknown field")]
    [TestCase("{aesgcm: {keys: [{name: a, 'secret:KEY': b}]}}", "aesgcm.keys[0] is or has an unknown field")]
    [TestCase("{aesgcm: {keys: [{name: a, secret: KEY, secret: KEY}]}}", "a field twice")]
    [TestCase("{aesgcm: {keys: [{name: a, secret: *KEY }]}}", "neither YAML nor JSON: line 3")]
    [TestCase("{kms: {name: a, endpoint: 'unix:///a'}}", "KMS v1 is not supported")]
    [TestCase("{kms: {apiVersion: v3, name: a, endpoint: 'unix:///a'}}", "apiVersion: expected v2")]
    [TestCase("{kms: {apiVersion: v2, name: 'a:b', endpoint: 'unix:///a'}}", "name: must not contain ':'")]
    [TestCase("{kms: {apiVersion: v2, name: a, endpoint: 'tcp://a:1'}}", "endpoint: expected a socket")]
    [TestCase("{kms: {apiVersion: v2, name: a, endpoint: 'unix:///a', timeout: 0s}}", "should be a positive")]
    [TestCase("{kms: {apiVersion: v2, name: a, endpoint: 'unix:///a', cachesize: 1}}", "not supported in v2")]
    [TestCase("{kms: &a {apiVersion: v2, name: a, endpoint: 'unix:///a'}}, {kms: *a}", "[1].kms.name: duplicate")]
    public void Providers_ThatAreInvalid_AreRefusedWithoutTheirKey(string providers, string error) => Assert.That(
        Validate(Configuration(Entry("secrets", providers.Replace("KEY", Key, StringComparison.Ordinal)))),
        Does.Contain(error).And.Not.Contain(Key[..8]));

    [TestCase("", "", "resources[0].resources: at least one is required")]
    [TestCase("Secrets", "", "capital letters")]
    [TestCase("'*'", "", "use '*.'")]
    [TestCase("serviceipallocations", "", "do not have REST API")]
    [TestCase("events.events.k8s.io", "", "Use 'events' instead")]
    [TestCase("'*.extensions'", "", "has been removed")]
    [TestCase("'secrets.*'", "", "across groups")]
    [TestCase("secrets, secrets.", "", "multiple times")]
    [TestCase("secrets, '*.'", "", "overlapping")]
    [TestCase("'*.apps', '*.*'", "", "overlapping")]
    [TestCase("'*.'", "secrets", "resources[1].resources[0]: it is masked by earlier rule \"*.\"")]
    [TestCase("'*.*'", "'*.apps'", "masked by earlier rule \"*.*\"")]
    public void Resources_ThatAreInvalid_AreRefused(string first, string second, string error) => Assert.That(
        Validate(Configuration(Entry(first, InClear), Entry(second.Length > 0 ? second : "a.b.c", InClear))),
        Does.Contain(error));

    [TestCase("", "expected apiVersion")]
    [TestCase("""{"apiVersion":"v1","kind":"EncryptionConfig"}""", "resources: at least one is required")]
    public void File_WithoutEntries_IsRefused(string text, string error) =>
        Assert.That(Validate(text), Does.Contain(error));

    [TestCase("secrets/default/a", "named")]
    [TestCase("minions/a", "named")]
    [TestCase("services/endpoints/default/a", "named")]
    [TestCase("ingress/default/a", "named")]
    [TestCase("bears.test/pandas/default/a", "named")]
    [TestCase("pendingquotas/default", "core")]
    [TestCase("services/specs/default/a", "core")]
    [TestCase("deployments/default/a", "group")]
    [TestCase("bears.test/koalas/a", "group")]
    [TestCase("roles/default/a", "all")]
    [TestCase("apiextensions.k8s.io/customresourcedefinitions/a", "all")]
    [TestCase("events/default/a", null)]
    [TestCase("nodeports", null)]
    public async Task Object_GetsTheKeyOfTheNarrowestEntry(string key, string? name)
    {
        await using var keys = new TestKeys();
        ResourceEncryption encryption = keys.Open(
            TimeProvider.System,
            Entry("events", InClear),
            Entry(
                "secrets, nodes, endpoints, ingresses.networking.k8s.io, pandas.bears.test",
                Provider("aesgcm", "named")),
            Entry("secrets, '*.apps', '*.bears.test'", Provider("aesgcm", "group")),
            Entry("'*.'", Provider("aesgcm", "core")),
            Entry("'*.*'", Provider("aesgcm", "all")));
        ReadOnlyMemory<byte> stored =
            encryption.Encrypt(Encoding.UTF8.GetBytes($"/registry/{key}"), "{}"u8.ToArray()).Value;
        Assert.That(
            Encoding.Latin1.GetString(stored.Span), Does.StartWith(name is null ? "{}" : $"k8s:enc:aesgcm:v1:{name}:"));
    }

    [Test]
    public async Task Reload_OfAnInvalidFile_KeepsTheKeysAndSaysSoOnce()
    {
        await using var keys = new TestKeys();
        ResourceEncryption encryption = keys.Open(TimeProvider.System, Entry("secrets", Provider("aesgcm", "a")));
        keys.Write(Entry("secrets"));
        await encryption.ReloadAsync();
        await encryption.ReloadAsync();
        Assert.That(encryption.AppliesTo("/registry/secrets/default/a"u8, "{}"u8), Is.True);
        Assert.That(keys.Log.Split('\n'), Has.Exactly(1).Contains("providers: at least one is required"));
    }

    private static string Validate(string text) =>
        Assert.Throws<FormatException>(() => EncryptionConfiguration.Parse(Encoding.UTF8.GetBytes(text)))!.ToString();
}
