using System.Text.Json;

namespace Keelson.Store.Tests.Host;

/// <summary>Text that was cut inside a character has no bytes of its own, and must not take those of another.</summary>
internal sealed class StrictUtf8Tests
{
    private const string Whole = "crew \U0001F9ED";

    private static readonly string Half = Whole[..^1];

    [Test]
    public void Text_WithHalfACharacter_IsRefusedOnEveryWayIn()
    {
        using var store = KeyValueStore.OpenInMemory();
        Action[] ways =
        [
            () => store.Put(Half, "value"),
            () => store.Put("key", Half),
            () => store.Put(Whole[^1..] + "key", "value"),
            () => store.Get(Half),
            () => store.Delete(Half),
            () => store.Range(KeyRange.Prefix(Half)),
            () => Texts(store).ValueOf(["whole", Half]),
            () => KeyValueStore.Open(Path.Combine(Path.GetTempPath(), Half)).Dispose(),
        ];
        foreach (Action way in ways)
        {
            Assert.That(() => way(), Throws.ArgumentException.With.Message.Contains("half of a surrogate pair"));
        }

        Assert.That(store.Range(KeyRange.All).Count, Is.Zero);
    }

    [TestCase(Whole)]
    [TestCase("the replacement character \uFFFD itself, and its escape \\uFFFD")]
    public async Task Text_WithWholeCharacters_ComesBack(string text)
    {
        await using var store = KeyValueStore.OpenInMemory();
        await Texts(store).PutAsync(text, [text]);
        Assert.That(Texts(store).Get(text), Is.EqualTo((string[])[text]));
    }

    private static StoreCollection<string[]> Texts(KeyValueStore store) => store.GetCollection(
        "texts/", JsonSerializerOptions.Default.GetTypeInfo<string[]>());
}
