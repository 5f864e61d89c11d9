using System.Text;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Storage.Encryption;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using static Keelson.ApiServer.Tests.Encryption.TestKeys;

namespace Keelson.ApiServer.Tests.Encryption;

/// <summary>Goal: each provider reads what kube-apiserver wrote and what it wrote itself, and nothing else.</summary>
[TestFixture("aesgcm")]
[TestFixture("aescbc")]
[TestFixture("secretbox")]
[TestFixture("kms")]
internal sealed class ProviderTests(string type)
{
    private static readonly byte[] Key = "/registry/secrets/default/recorded"u8.ToArray();

    private readonly TestKeys _keys = new();
    private TestKmsPlugin _plugin = null!;
    private ResourceEncryption _encryption = null!;

    [OneTimeSetUp]
    public async Task OpenAsync()
    {
        _plugin = await TestKmsPlugin.StartAsync(_keys.Folder);
        _encryption =
            _keys.Open(TestObjects.Clock(), Entry("secrets", type == "kms" ? _plugin.Provider : Provider(type, "one")));
        await _encryption.StartAsync();
    }

    [OneTimeTearDown]
    public async Task CloseAsync()
    {
        await _plugin.DisposeAsync();
        await _keys.DisposeAsync();
    }

    [Test]
    public async Task Value_OfKubeApiserver_IsRead()
    {
        using var lines = new StreamReader(typeof(ProviderTests).Assembly.GetManifestResourceStream("recorded.txt")!);
        string line = (await lines.ReadToEndAsync()).Split('\n').Single(item => item.Split(' ')[0] == type);
        Transformed plain = await DecryptAsync(Key, Convert.FromBase64String(line.Split(' ')[1]));
        Assert.That((plain.Error, plain.IsStale), Is.EqualTo(((string?)null, false)));
        var secret = (Secret)new StorageCodec(Secret.Definition).Decode(plain.Value.Span, default);
        Assert.That(Encoding.UTF8.GetString(secret.Data!["word"]), Is.EqualTo("canary"));
    }

    [Test]
    public async Task Value_OfAnyLength_ComesBackAndNeverLooksTheSame()
    {
        foreach (int length in Enumerable.Range(0, 70).Append(1 << 20))
        {
            byte[] plain = [.. Enumerable.Range(0, length).Select(static index => (byte)(index % 251))];
            byte[] stored = _encryption.Encrypt(Key, plain).Value.ToArray();
            Assert.That(_encryption.Encrypt(Key, plain).Value.Span.SequenceEqual(stored), Is.False);
            Transformed read = await DecryptAsync(Key, stored);
            Assert.That((read.Error, read.Value.Span.SequenceEqual(plain)), Is.EqualTo(((string?)null, true)));
        }
    }

    [Test]
    public async Task Value_ThatIsCutChangedOrMoved_IsRefusedAsFarAsTheCipherCanTell()
    {
        byte[] stored = _encryption.Encrypt(Key, "{}"u8.ToArray()).Value.ToArray();
        for (int length = 0; length < stored.Length; length++)
        {
            Assert.That((await DecryptAsync(Key, stored[..length])).Error, Is.Not.Null, $"{length} bytes");
        }

        // In the nonce, or whatever else the cipher begins with.
        byte[] changed = [.. stored];
        changed[type == "kms" ? 30 : $"k8s:enc:{type}:v1:one:".Length] ^= 1;
        Assert.That((await DecryptAsync(Key, changed)).Error is null, Is.EqualTo(type == "aescbc"));
        Transformed moved = await DecryptAsync("/registry/secrets/default/other"u8.ToArray(), stored);
        Assert.That(moved.Error is null, Is.EqualTo(type is "aescbc" or "secretbox"));
    }

    private ValueTask<Transformed> DecryptAsync(byte[] key, byte[] stored) =>
        _encryption.DecryptAsync(new StoredValue { Key = key, Value = stored }, CancellationToken.None);
}
