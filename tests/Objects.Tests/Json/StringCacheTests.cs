using System.Text;
using Keelson.Objects.Json;

namespace Keelson.Objects.Tests.Json;

/// <summary>Goal: repeated strings are allocated once, without any other effect.</summary>
public sealed class StringCacheTests
{
    [Test]
    public void Of_TextThatComesOften_IsTheSameOne()
    {
        string[] read = [.. Enumerable.Range(0, 4).Select(_ => StringCache.Of("IfNotPresent"u8))];
        Assert.That(read, Has.All.EqualTo("IfNotPresent"));
        Assert.That(read[3], Is.SameAs(read[2]));
    }

    [Test]
    public void Of_MoreTextsThanThereIsRoomFor_AreAllRight()
    {
        string[] texts =
        [
            "", "a", "häfen", "港", "\0", new string('x', 48), new string('x', 49), new string('x', 5000),
            .. Enumerable.Range(0, 20_000).Select(static number => $"pod-{number % 7_000}"),
        ];
        foreach (string text in texts.Concat(texts))
        {
            Assert.That(StringCache.Of(Encoding.UTF8.GetBytes(text)), Is.EqualTo(text));
        }
    }

    [Test]
    public void Of_BytesThatAreNoText_HasReplacements()
    {
        for (int round = 0; round < 3; round++)
        {
            Assert.That(StringCache.Of([(byte)'a', 0xFF]), Is.EqualTo("a\uFFFD"));
        }
    }
}
