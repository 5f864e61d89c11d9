using System.Security.Cryptography;
using Keelson.Machines.Backups;

namespace Keelson.Hosting.Tests.Backups;

/// <summary>Goal: an encrypted backup comes back whole, and no other file passes for one.</summary>
internal sealed class BackupCipherTests : HostFixture
{
    private const int Head = 27 + 32;
    private const int Chunk = 65_536;
    private const string Key = "0123456789abcdef0123456789abcdef";

    /// <summary>Made from the format's page by another program.</summary>
    private const string Sample =
        "a2VlbHNvbi1lbmNyeXB0ZWQtYmFja3VwLTEKAAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh+wFr0H4riuP67eGmWP26clqVSVh48g";

    [Test]
    public async Task Backup_OfAnyLength_ComesBack([Values(0, 1, Chunk - 1, Chunk, (2 * Chunk) + 5)] int length)
    {
        byte[] plain = RandomNumberGenerator.GetBytes(length);
        Assert.That(await DecryptAsync(Encrypt(plain), $"{Key}\r\n"), Is.EqualTo(plain));
    }

    [Test]
    public async Task Backup_OpensWithACopyOfItsKey_ThatHasOtherLines() =>
        Assert.That(await DecryptAsync(Encrypt(new byte[Chunk]), Key.Insert(9, "\r\n")), Has.Length.EqualTo(Chunk));

    [Test]
    public async Task Sample_OfTheFirstFormat_Opens() => Assert.That(
        await DecryptAsync(Convert.FromBase64String(Sample), Key),
        Is.EqualTo("backup"u8.ToArray()));

    [Test]
    public async Task Backup_ThatIsCutOff_IsRefused(
        [Values(0, Head - 1, Head, Head + Chunk + 16, Head + Chunk + 20)] int length) =>
        await Assert.ThrowsAsync<IOException>(() => DecryptAsync(Encrypt(new byte[2 * Chunk])[..length], Key));

    [Test]
    public void Backup_WithAnotherKey_SaysSo() => Assert.That(
        () => DecryptAsync(Encrypt([1]), $"{Key}x"),
        Throws.InstanceOf<IOException>().With.Message.Contains("another key"));

    [Test]
    public void Key_ThatIsShort_IsRefused() =>
        Assert.That(() => CipherOf("secret"), Throws.InstanceOf<IOException>().With.Message.Contains("found 6"));

    private BackupCipher CipherOf(string key)
    {
        File.WriteAllText($"{Root}/key", key);
        return new BackupCipher($"{Root}/key");
    }

    private byte[] Encrypt(byte[] plain) =>
        [.. CipherOf(Key).Encrypt(new MemoryStream(plain)).SelectMany(static piece => piece.ToArray())];

    private async Task<byte[]> DecryptAsync(byte[] encrypted, string key)
    {
        using var plain = new MemoryStream();
        await CipherOf(key).DecryptAsync(new MemoryStream(encrypted), plain, default);
        return plain.ToArray();
    }
}
